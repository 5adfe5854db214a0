#!/usr/bin/perl
# SPDX-License-Identifier: Apache-2.0
#
# Reports names in comments and documents that do not exist:
#
#     a function, written f(): code has to define or call it
#     a word with an underscore: code has to contain it
#     a file, written x.c or folder/x.c: the tree has to have it, or code has
#         to name it
#
#     find . -type f | tests/style/check_names.pl
#
# Code is what the given files have outside of comments, strings included.
# names.allow lists other names that comments and documents may mention.
#
# A part in capitals may stand for anything, as in fault_KIND or PICTURE.svg,
# and _size() for any function that ends so. Only the rest has to exist.
use strict;
use warnings;

my $suffix = qr/(?:[ch]|cc|def|proto|md|sh|py|pl|mk|awk|lua|gp|js|css|yaml|txt
                  |jsonl?|csv|svg|html|list|allow)/x;
my (%is_file, %is_folder, %is_function, %is_word, @comments);

# Adds the comments of a file to @comments and returns its code.
sub divide {
    my ($file, $text) = @_;
    my $string = qr/"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'/;
    my $comment = qr/(?<!\S)#[^\n]*/;
    my ($line, $counted) = (1, 0);

    if ($file =~ /\.md$/) {
        # An example in C may have names of its own.
        $text =~ s{^```c\n.*?^```\n}{$& =~ tr/\n//cdr}gmse;
        push @comments, [$file, 1, $text];
        return '';
    }
    $comment = qr{/\*.*?\*/|//[^\n]*}s
        if $file =~ /\.(?:[ch]|cc|def|proto|css|js)$/;
    $comment = qr/--[^\n]*/ if $file =~ /\.lua$/;
    while ($text =~ /$string|($comment)/g) {
        next if !defined $1;
        $line += substr($text, $counted, $-[0] - $counted) =~ tr/\n//;
        $counted = $-[0];
        push @comments, [$file, $line, $1];
    }
    return $text =~ s/($string)|$comment/$1 \/\/ ' '/ger;
}

sub read_file {
    my ($file) = @_;
    my $path = $file;

    # A file is also known without the first folders of its path.
    $is_file{$path} = 1;
    while ($path =~ s{^([^/]*)/}{}) {
        $is_folder{$1} = $is_file{$path} = 1;
    }
    return if $file =~ /\.(?:txt|csv|svg|json)$/ || !-T $file;
    open my $in, '<', $file or die "$file: $!\n";
    my $code = divide($file, do { local $/; <$in> });
    $is_word{$_} = 1 for $code =~ /\w+/g;
    $is_function{$_} = 1 for $code =~ /(\w+)\)?\s*\(/g;
    $is_file{$_} = 1 for $code =~ /[\w-]+\.$suffix\b/g;
}

sub exists_file {
    my ($name) = @_;

    # Folders that are not in the tree are those of a run or an installation.
    1 while $name =~ m{^([^/]+)/} && !$is_folder{$1} && $name =~ s{^[^/]+/}{};
    return $is_file{$name} || $name =~ /\b[A-Z]+\b.*\.(?!md)/;
}

sub exists_word {
    my ($name) = @_;

    # Shorter ones are mathematics, such as x_i.
    return 1 if $is_word{$name} || length $name < 5;
    # The key of a setting joins the names of a service and of the setting.
    return 1 if $name =~ /^([a-z]+)_(\w+)$/ && $is_file{"proto/$1.proto"}
        && $is_word{"${1}_service"} && $is_word{$2};
    return grep { /.\Q$name\E$/ } keys %is_word if $name =~ /^_/;
    return $name =~ /^(?:[a-z\d]+_)+(?=[A-Z]|$)|^(?:[A-Z\d]+_)+(?=[a-z]|$)/
        && grep { /^\Q$&\E./ } keys %is_word;
}

sub exists_function {
    my ($name) = @_;

    return $is_function{$name} || $name =~ /^_|_$/ && exists_word($name);
}

while (my $file = <STDIN>) {
    chomp $file;
    read_file($file =~ s{^\./}{}r);
}
if (open my $in, '<', 'tests/style/names.allow') {
    while (<$in>) {
        $is_file{$1} = $is_function{$1} = $is_word{$1} = 1 if /^([\w.]+) /;
    }
}
my $path = qr{(?:[\w.-]+/)*[\w-][\w.-]*\.$suffix\b(?![\w/*])};
for (@comments) {
    my ($file, $line, $comment) = @$_;

    while ($comment =~ m{(?<![\w./<*{}%-])($path)
                        |(?<![\w./<-])(?:(\w+)\(\)|(\w*_\w*))}gx) {
        my ($found, $exists) =
            defined $1   ? ($1, exists_file($1))
            : defined $2 ? ("$2()", exists_function($2))
            :              ($3, exists_word($3));
        next if $exists;
        my $at = $line + (substr($comment, 0, $-[0]) =~ tr/\n//);
        print "$file:$at: found $found, which does not exist\n";
    }
}
