# SPDX-License-Identifier: Apache-2.0
# Prints the jar of a Java agent, so that the build needs no JDK. Its one method
# runs mockmvc.sh, calls SeedbedMockMvc.start(), and ignores all exceptions.
# The format is in chapter 4 of the Java Virtual Machine Specification.
use strict;
use warnings;

# Each of these adds constants to the pool, and returns the last one's index.
my @pool;
sub constant { pack 'n', push @pool, chr(shift) . join '', @_ }
sub text { constant 1, pack 'n/a*', @_ }
sub type { constant 7, text @_ }
sub member { constant 10, type($_[0]), constant 12, text($_[1]), text $_[2] }

my ($ldc_w, $virtual, $static, $aload_1, $return) = map chr, 19, 182, 184, 43, 177;
my ($string, $agent) = ('Ljava/lang/String;', 'Ljava/lang/instrument/Instrumentation;');
my $concat = $virtual . member 'java/lang/String', 'concat', "($string)$string";
my $code = join '', $static, member('java/lang/Runtime', 'getRuntime', '()Ljava/lang/Runtime;'),
    $ldc_w, constant(8, text '/.seedbed/mockmvc.sh '),
    $ldc_w, constant(8, text 'org/springframework/test/web/servlet/MockMvc.class'),
    $static, member('java/lang/ClassLoader', 'getSystemResource', "($string)Ljava/net/URL;"),
    $static, member('java/lang/String', 'valueOf', "(Ljava/lang/Object;)$string"), $concat,
    $ldc_w, constant(8, text ' '), $concat, $ldc_w, constant(8, text 'java.home'),
    $static, member('java/lang/System', 'getProperty', "($string)$string"), $concat,
    $virtual, member('java/lang/Runtime', 'exec', "($string)Ljava/lang/Process;"),
    $virtual, member('java/lang/Process', 'waitFor', '()I'),
    $aload_1, $static, member('SeedbedMockMvc', 'start', "($agent)V"), $return;
# The exception handler is a second return. Version 49 needs no stack map.
my $body = pack 'n2 N/a* n6', 3, 2, $code . $return, 1, 0, (length $code) x 2, 0, 0;
my $class = pack 'n a2 a2 n4 a2 a2 n a2 N/a* n', 0x21, type('SeedbedAgent'), type('java/lang/Object'),
    0, 0, 1, 9, text('premain'), text("($string$agent)V"), 1, text('Code'), $body, 0;
my %files = (
    'META-INF/MANIFEST.MF' => "Premain-Class: SeedbedAgent\nClass-Path: /dev/shm/.seedbed/\n",
    'SeedbedAgent.class' => join '', pack('N2 n', 0xcafebabe, 49, @pool + 1), @pool, $class);

my ($entries, $index) = ('', '');
for my $name (sort keys %files) {
    my $crc = 0xffffffff;
    $crc = $crc >> 1 ^ (($crc ^ $_) & 1) * 0xedb88320 for split //, unpack 'b*', $files{$name};
    my $head = pack 'v5 V3 v2', 10, 0, 0, 0, 33, $crc ^ 0xffffffff, (length $files{$name}) x 2, length $name, 0;
    $index .= "PK\1\2\12\0$head" . pack('x10 V', length $entries) . $name;
    $entries .= "PK\3\4$head$name$files{$name}";
}
binmode STDOUT;
print $entries, $index, "PK\5\6", pack 'x4 v2 V2 x2', 2, 2, length $index, length $entries;
