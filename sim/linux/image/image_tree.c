/* SPDX-License-Identifier: Apache-2.0 */
/* The tree exists only in memory. ".." and symbolic links stay within it, as
 * they do after chroot(). */
#include "sim/linux/image/image_tree.h"

#include <limits.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/linux/image/image.h"
#include "sim/linux/image/image_index.h"
#include "sim/linux/image/image_layer.h"
#include "sim/util/compare.h"

#define WHITEOUT  ".wh."
#define OPAQUE    ".wh..wh..opq"
#define LINKS_MAX 40u
#define DEPTH_MAX 128u

typedef struct Node {
    guint32 mode, user, group;
    guint64 size;
    gint64 modified_seconds;
    char *target;         /* as in ImageEntry */
    GVariant *attributes; /* or NULL */
    GTree *entries;       /* of a folder: nodes by name */
    struct Node *parent;  /* of a folder */
    unsigned depth;
    unsigned names, link; /* of a file, once the tree is complete */
} Node;

typedef struct Tree {
    Node *root;
    GPtrArray *nodes; /* owns them */
    GString *index;
    unsigned link_count;
} Tree;

typedef enum Walk {
    WALK_PLAIN, /* a symbolic link ends it */
    WALK_FOLLOW,
    WALK_MAKE, /* also makes missing folders */
} Walk;

static void
free_node(gpointer data)
{
    Node *node = data;

    g_clear_pointer(&node->entries, g_tree_unref);
    g_clear_pointer(&node->attributes, g_variant_unref);
    g_free(node->target);
    g_free(node);
}

/* Replaces any entry @name of @folder. The root has no @folder. */
static Node *
add_node(Tree *tree, Node *folder, const char *name, guint32 mode)
{
    Node *node = g_new0(Node, 1);

    g_ptr_array_add(tree->nodes, node);
    node->mode = mode;
    node->parent = folder ?: node;
    if (S_ISDIR(mode)) {
        node->entries = g_tree_new_full(compare_text_keys, NULL, g_free, NULL);
    }
    if (folder != NULL) {
        node->depth = folder->depth + 1;
        g_tree_insert(folder->entries, g_strdup(name), node);
    }
    return node;
}

static bool
has_room(const Tree *tree, const Node *folder, const char *name)
{
    return folder != NULL && S_ISDIR(folder->mode) &&
           folder->depth < DEPTH_MAX && strlen(name) <= NAME_MAX &&
           tree->nodes->len < IMAGE_LAYER_ENTRIES_MAX;
}

/* Returns where @path leads from @node, or NULL. */
static Node *
walk(Tree *tree, Node *node, const char *path, Walk how, unsigned *links)
{
    g_auto(GStrv) names = g_strsplit(path, "/", -1);

    node = path[0] == '/' ? tree->root : node;
    for (char **name = names; *name != NULL && node != NULL; name++) {
        Node *folder = node;

        if (!S_ISDIR(folder->mode)) {
            return NULL;
        }
        node = strcmp(*name, "..") == 0 ? folder->parent
               : strcmp(*name, ".") == 0 || **name == '\0'
                   ? folder
                   : g_tree_lookup(folder->entries, *name);
        if (node == NULL && how == WALK_MAKE && has_room(tree, folder, *name)) {
            node = add_node(tree, folder, *name, S_IFDIR | 0755);
        } else if (node != NULL && S_ISLNK(node->mode)) {
            node = how != WALK_PLAIN && ++*links <= LINKS_MAX
                       ? walk(tree, folder, node->target, how, links)
                       : NULL;
        }
    }
    return node;
}

/* Returns the folder of @path, or NULL. The caller frees *@name, which is empty
 * for the root. */
static Node *
find_folder(Tree *tree, const char *path, Walk how, char **name)
{
    g_autofree char *whole = g_canonicalize_filename(path, "/");
    char *slash = strrchr(whole, '/');
    Node *folder;

    *name = g_strdup(slash + 1);
    slash[1] = '\0';
    folder = walk(tree, tree->root, whole, how, &(unsigned){0});
    return folder != NULL && S_ISDIR(folder->mode) ? folder : NULL;
}

/* The layer may replace a link with a folder, so no link is followed. */
static void
apply_whiteout(Tree *tree, const char *path)
{
    g_autofree char *name = NULL;
    Node *folder = find_folder(tree, path, WALK_PLAIN, &name);

    if (folder != NULL && strcmp(name, OPAQUE) == 0) {
        g_tree_unref(folder->entries);
        folder->entries =
            g_tree_new_full(compare_text_keys, NULL, g_free, NULL);
    } else if (folder != NULL && g_str_has_prefix(name, WHITEOUT)) {
        g_tree_remove(folder->entries, name + strlen(WHITEOUT));
    }
}

static bool
is_whiteout(const char *path)
{
    return g_str_has_prefix(path, WHITEOUT) || strstr(path, "/" WHITEOUT);
}

/* Takes what @facts owns. Returns NULL, or what is wrong with the entry. */
static const char *
apply_entry(Tree *tree, const char *path, Node *facts)
{
    g_autofree char *name = NULL, *other = NULL;
    Node *folder = find_folder(tree, path, WALK_MAKE, &name), *node;

    if (!has_room(tree, folder, name) ||
        (name[0] == '\0' && !S_ISDIR(facts->mode))) {
        return "has no folder, or exceeds a limit (see "
               "docs/concepts/limits.md)";
    }
    if (facts->mode == 0) {
        node = find_folder(tree, facts->target, WALK_FOLLOW, &other);
        node = node != NULL ? g_tree_lookup(node->entries, other) : NULL;
        if (node == NULL || S_ISDIR(node->mode)) {
            return "is a hard link to no file of the image";
        }
        g_tree_insert(folder->entries, g_strdup(name), node);
        return NULL;
    }
    node = name[0] != '\0' ? g_tree_lookup(folder->entries, name) : folder;
    if (node == NULL || !S_ISDIR(node->mode) || !S_ISDIR(facts->mode)) {
        node = add_node(tree, folder, name, facts->mode);
    }
    g_clear_pointer(&node->attributes, g_variant_unref);
    g_free(node->target);
    facts->entries = node->entries;
    facts->parent = node->parent;
    facts->depth = node->depth;
    *node = *facts;
    *facts = (Node){0};
    return NULL;
}

/* Whiteouts hide only what lower layers have, so they come first. */
static bool
apply_layer(Tree *tree, const char *folder, const char *layer, GError **error)
{
    g_autofree char *whole = g_build_filename(folder, layer, NULL);
    g_autoptr(GVariant) list = image_layer_list(whole, error);
    size_t count = list != NULL ? g_variant_n_children(list) : 0;

    for (size_t i = 0; i < 2 * count; i++) {
        g_autofree char *path = NULL;
        const char *problem = NULL;
        Node *facts = g_new0(Node, 1);

        g_variant_get_child(list, i % count, "(^ay^ay@ayuuutx)", &path,
                            &facts->target, &facts->attributes, &facts->mode,
                            &facts->user, &facts->group, &facts->size,
                            &facts->modified_seconds);
        if (i < count && is_whiteout(path)) {
            apply_whiteout(tree, path);
        } else if (i >= count && !is_whiteout(path)) {
            if (S_ISREG(facts->mode)) {
                g_free(facts->target);
                facts->target = g_strdup_printf("%s/%zu", layer, i - count);
            }
            problem = apply_entry(tree, path, facts);
        }
        free_node(facts);
        if (problem != NULL) {
            g_autofree char *shown = g_strescape(path, NULL);

            g_set_error(error, IMAGE_ERROR, 0, "%.200s in the layer %.12s %s",
                        shown, strrchr(layer, '/') + 1, problem);
            return false;
        }
    }
    return list != NULL;
}

static void
count_names(Tree *tree, Node *folder)
{
    for (GTreeNode *at = g_tree_node_first(folder->entries); at != NULL;
         at = g_tree_node_next(at)) {
        Node *node = g_tree_node_value(at);

        if (S_ISDIR(node->mode)) {
            count_names(tree, node);
        } else if (++node->names == 2) {
            node->link = ++tree->link_count;
        }
    }
}

/* Appends the entry of @node to @out, and all below it to the index. */
static void
append_entry(Tree *tree, GString *out, const char *name, Node *node)
{
    const char *target = node->target ?: "";
    g_autoptr(GString) below = g_string_new(NULL);
    size_t start = out->len;
    ImageEntry entry = {.size = node->size,
                        .modified_seconds = node->modified_seconds,
                        .mode = node->mode,
                        .user = node->user,
                        .group = node->group};

    if (S_ISDIR(node->mode)) {
        for (GTreeNode *at = g_tree_node_first(node->entries); at != NULL;
             at = g_tree_node_next(at)) {
            Node *child = g_tree_node_value(at);

            /* An engine lets no container use the devices of its image. */
            if (!S_ISCHR(child->mode) && !S_ISBLK(child->mode)) {
                append_entry(tree, below, g_tree_node_key(at), child);
                node->link |= child->link != 0;
            }
        }
        entry.offset = tree->index->len;
        entry.size = below->len;
        g_string_append_len(tree->index, below->str, (gssize)below->len);
    }
    g_string_set_size(out, start + sizeof entry);
    g_string_append_len(out, name, (gssize)strlen(name) + 1);
    g_string_append_len(out, target, (gssize)strlen(target) + 1);
    if (node->attributes != NULL) {
        entry.attributes_size = (uint32_t)g_variant_get_size(node->attributes);
        g_string_append_len(out, g_variant_get_data(node->attributes),
                            entry.attributes_size);
    }
    while (out->len % 8 != 0) {
        g_string_append_c(out, '\0');
    }
    entry.link = node->link;
    entry.entry_size = (uint32_t)(out->len - start);
    memcpy(out->str + start, &entry, sizeof entry);
}

static bool
copy_table(Tree *tree, const char *folder, const char *name, GError **error)
{
    g_autofree char *inside = g_strconcat("/etc/", name, NULL);
    const Node *node =
        walk(tree, tree->root, inside, WALK_FOLLOW, &(unsigned){0});
    g_autofree char *from = NULL, *text = NULL;
    g_autofree char *to = g_build_filename(folder, name, NULL);

    if (node == NULL || !S_ISREG(node->mode) || node->size > 16 << 20) {
        return true;
    }
    from = g_build_filename(folder, node->target, NULL);
    return g_file_get_contents(from, &text, NULL, error) &&
           g_file_set_contents(to, text, -1, error);
}

bool
image_tree_write(const char *folder, char **layers, GError **error)
{
    g_autoptr(GPtrArray) nodes = g_ptr_array_new_with_free_func(free_node);
    g_autoptr(GString) index = g_string_new(NULL);
    g_autoptr(GString) root = g_string_new(NULL);
    g_autofree char *path = g_build_filename(folder, IMAGE_INDEX_FILE, NULL);
    Tree tree = {.nodes = nodes, .index = index};

    tree.root = add_node(&tree, NULL, "", S_IFDIR | 0755);
    for (; *layers != NULL; layers++) {
        if (!apply_layer(&tree, folder, *layers, error)) {
            return false;
        }
    }
    /* The kernel makes these up. */
    g_tree_remove(tree.root->entries, "dev");
    g_tree_remove(tree.root->entries, "proc");
    g_tree_remove(tree.root->entries, "sys");
    count_names(&tree, tree.root);
    g_string_set_size(index, sizeof(ImageEntry));
    append_entry(&tree, root, "", tree.root);
    memcpy(index->str, root->str, sizeof(ImageEntry));
    return copy_table(&tree, folder, "passwd", error) &&
           copy_table(&tree, folder, "group", error) &&
           g_file_set_contents(path, index->str, (gssize)index->len, error);
}

char *
image_tree_file(const char *folder, const char *path)
{
    g_autofree char *name = g_build_filename(folder, IMAGE_INDEX_FILE, NULL);
    g_autoptr(GMappedFile) file = g_mapped_file_new(name, FALSE, NULL);
    uint64_t at = 0, end = file != NULL ? g_mapped_file_get_length(file) : 0;

    while (at < end && end - at > sizeof(ImageEntry)) {
        const ImageEntry *entry =
            (void *)(g_mapped_file_get_contents(file) + at);
        size_t length = strcspn(path, "/");

        if (at > 0 && (strncmp(entry->texts, path, length) != 0 ||
                       entry->texts[length] != '\0')) {
            at += entry->entry_size ?: end;
        } else if (S_ISDIR(entry->mode) && path[length] != '\0') {
            path += length + 1;
            at = entry->offset;
            end = MIN(at + entry->size, g_mapped_file_get_length(file));
        } else {
            return S_ISREG(entry->mode) && path[length] == '\0'
                       ? g_build_filename(folder, entry->texts + length + 1,
                                          NULL)
                       : NULL;
        }
    }
    return NULL;
}
