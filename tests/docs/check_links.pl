#!/usr/bin/perl
# SPDX-License-Identifier: Apache-2.0
#
# Checks the relative links, anchors and pictures of all Markdown and HTML pages
# below the current folder. Prints one line for each mistake, `file:line: what`, and
# then exits with 1. Anchors are made from headings as GitHub makes them.
use strict;
use warnings;
use File::Basename;
use File::Find;

my $mistakes = 0;
my %anchors_of;

# Returns the text of a page. Lines in fenced code are empty.
sub read_page {
    my ($page) = @_;

    open(my $in, '<:encoding(UTF-8)', $page) or die "$page: $!\n";
    my $text = do { local $/; <$in> };
    $text =~ s/^ *(`{3,})[^`\n]*\n.*?^ *\1 *$/$& =~ tr{\n}{}cdr/gmse;
    return $text;
}

# Returns a hash whose keys are the anchors of a page.
sub anchors {
    my ($page) = @_;
    my $text = read_page($page);
    my (%anchors, %count);

    return {map { $_ => 1 } $text =~ /<[^<>]* id="([^"]+)"/g} if $page =~ /\.html$/;

    for my $heading ($text =~ /^#{1,6} +(.*?) *$/gm) {
        $heading =~ s/\[([^]]*)\]\([^)]*\)/$1/g;
        my $anchor = lc($heading) =~ s/[^\w -]//gr =~ tr/ /-/r;
        my $earlier = $count{$anchor}++;

        $anchors{$earlier ? "$anchor-$earlier" : $anchor} = 1;
    }
    $anchors{$_} = 1 for $text =~ /<a (?:id|name)="([^"]+)"/g;
    return \%anchors;
}

# Returns what is wrong with a link on a page, or nothing.
sub mistake {
    my ($page, $link) = @_;
    my ($path, $anchor) = split /#/, $link, 2;
    my $file = $path eq '' ? $page : dirname($page) . "/$path";

    $file .= '/index.html' if -d $file && $page =~ /\.html$/;
    return 'no such file' if !-e $file;
    return if !defined $anchor || $file !~ /\.(md|html)$/;
    $anchors_of{$file} //= anchors($file);
    return $anchors_of{$file}{$anchor} ? () : 'no such heading';
}

sub check_page {
    my ($page) = @_;
    my $text = read_page($page);
    my $links = qr/\b(?:src|href|action)="([^"]+)/;

    if ($page =~ /\.md$/) {
        $text =~ s/`[^`\n]*`//g;
        $links = qr/\]\(([^)\s]+)|$links|^\[[^]\n]+\]: +(\S+)/m;
    }
    while ($text =~ /$links/g) {
        my ($link, $start) = ($+, pos $text);

        next if $link =~ /^[a-z]+:/;
        for my $what (mistake($page, $link)) {
            my $line = 1 + (substr($text, 0, $start) =~ tr/\n//);

            print "$page:$line: found a link to $link, but $what\n";
            $mistakes++;
        }
    }
}

# Returns true for folders that builds, runs and packaging have filled.
sub is_generated {
    my ($folder) = @_;

    return $folder ne '.'
        && ($folder =~ m{/\.[^/]*$|^\./(?:out|debian)$}
        || -e "$folder/config.status" || -e "$folder/configure.ac");
}

# Only the site has an index. Other HTML files are results or templates.
my $suffix = -e 'index.html' ? 'html' : 'md';
my @pages;
find({no_chdir => 1, wanted => sub {
    $File::Find::prune = 1 if -d && is_generated($_);
    push @pages, s{^\./}{}r if -f && /\.$suffix$/;
}}, '.');
die "check_links.pl: found no page\n" if !@pages;
check_page($_) for sort @pages;
exit($mistakes ? 1 : 0);
