#!/usr/bin/perl
# SPDX-License-Identifier: Apache-2.0
# Usage: compare_texts.pl OLD NEW
# A kind of failure is made of the texts that a check passes when it reports one.
# Fails if the sources in the folder NEW lack such a text of those in OLD.
use strict;
use warnings;
use File::Find;

my $TEXT = qr/"(?:[^"\\\n]|\\.)*"/;

# Returns the sources below a folder, without comments and with whole texts.
sub code_of {
    my $code = '';
    find(sub { $code .= do { local (@ARGV, $/) = $_; <> } if /\.([ch]|def)$/ }, shift);
    $code =~ s{($TEXT)|'(?:\\.|.)'|/\*.*?\*/}{$1 // ''}gse;
    $code =~ s/(?<!\\)"[\s\\]*\n\s*"//g;
    return $code;
}

my ($old, $new) = map { code_of($_) } @ARGV;
my %today = map { $_ => 1 } $new =~ /$TEXT/g;
my %texts;
while ($old =~ /(?:violate|VIOLATE|doubt|try_case_add|add_tables)\w*(\((?:$TEXT|[^()"]++|(?1))*+\))/g) {
    my $arguments = $1;
    $texts{$_} = 1 for $arguments =~ /$TEXT/g;
}
die "found only @{[scalar %texts]} texts of checks\n" if %texts < 100;
my @gone = sort grep { !$today{$_} } keys %texts;
print "no check says $_ any more, so entries of known failures may no longer match\n" for @gone;
exit !!@gone;
