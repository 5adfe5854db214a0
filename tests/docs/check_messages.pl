#!/usr/bin/perl
# SPDX-License-Identifier: Apache-2.0
#
# Checks that the source has each message that docs/test/troubleshooting.md quotes.
# In a quotation, " ... " separates parts. Start it in the top folder.
use strict;
use warnings;

local $/;
@ARGV = ('docs/test/troubleshooting.md', glob 'sim/{*,*/*,*/*/*}/*.[ch]');
my @parts = map { split / \.\.\. / } scalar(<>) =~ /^\| `([^`]+)`/gm;
my $source = join('', <>) =~ s/"\s*\n\s*"//gr;
my @missing = grep { index($source, $_) < 0 } @parts;

die "docs/test/troubleshooting.md: found no messages\n" if !@parts;
print "docs/test/troubleshooting.md: the source lacks: $_\n" for @missing;
exit(@missing ? 1 : 0);
