#!/usr/bin/perl
# SPDX-License-Identifier: Apache-2.0
#
# hunt_mutants.pl SOURCE
# Makes small changes at random places of the simulated node code, one at a time,
# and runs the scenarios of SOURCE until one fails. Prints a row for each mutant and
# then those that no scenario found. `make mutants` runs it in the build folder; the
# README.md beside it explains the variables.
use strict;
use warnings;
use Cwd qw(abs_path);
use Digest::MD5 qw(md5_hex);
use File::Basename qw(basename dirname);
use File::Path qw(make_path remove_tree);
use File::Temp qw(tempdir);
use List::Util qw(max);

my $source = abs_path($ARGV[0] // die "usage: hunt_mutants.pl SOURCE\n");
require "$source/tests/mutants/mutations.pl";

my $declared_max = 25; # for each 100 hunted mutants
my $count = $ENV{COUNT} || 100;
my $limit = $ENV{LIMIT} || 60;
my $jobs = $ENV{JOBS} || 2;
my $optimize = $ENV{OPTIMIZE} || '-O2';
my $without_duties = {yes => '', no => '--set expect.duties=false'}->{$ENV{DUTIES} || 'yes'}
    // die "mutants: DUTIES must be yes or no\n";
my $goal = $without_duties ? 85 : 95; # percent that must be found of those that change behaviour
# KiB; some mutants allocate without end. Sanitizers need far more addresses.
my $memory_max = ($ENV{MUTANT_LINK} // '') =~ /-fsanitize/ ? 'unlimited' : 4_000_000;
# The scenarios of each protocol, and its files.
my %protocols = (
    raft => ['{raft,counter}-*', qw(raft/*.c service/*.c services/kv/*.c member.c frame.c packed.c)],
    counter => ['counter-*', 'services/counter/*.c'],
    swim => ['swim-*', 'membership/swim/*.c'],
    cluster => ['{members,cluster}-*', 'membership/cluster/*.c'],
    scheduler => ['{tasks,cluster-lifecycle,cluster-state}-*', 'scheduler/{,executor/}*.c'],
    broker => ['{broker,mycelium}*', qw(broker/*.c broker/topics/*.c)],
    platform => ['platform/{*-tour,random-calls,swarm,locks}', '{platform,declared,tables}/*.c'],
    gateway => ['platform/{{calls,cluster,coordination,cost,gateway}-tour,swarm,gateway}',
                qw(declared/gateway/*.c declared/node/*.c)],
    script => ['{scripts-tour,platform/calls-tour,../nodes/scripts/{*,modules/{broker*,cluster,kv*,once}}}',
               'scripts/{,modules/}*.c'],
    echo => ['echo-*', 'examples/echo/echo.c']);
my ($family, @files) = @{$protocols{$ENV{PROTOCOL} || 'raft'}
    // die "mutants: PROTOCOL must be one of: @{[sort keys %protocols]}\n"};
# One run of raft-streams costs as much as two hundred others; raft-values has streams
# as well. swim-thousand is as expensive.
my @scenarios = map { abs_path($_) } $ENV{SCENARIOS} ? split ' ', $ENV{SCENARIOS}
    : grep { !/raft-streams|swim-thousand/ } glob "$source/tests/scenarios/$family.yaml";
my $row = "%-28s %-12s %5s %6s  %-44.44s  %s\n";

my %words = (missed => 'NOT FOUND', same => 'same digests', declared => 'equivalent');

my $sweep_seeds = 8; # at least; starting a sweep costs as much as 3 runs
my $broad_share = 8; # a scenario that draws many conditions gets so many times the time
# A tour checks every answer on one fixed path. So its first seed finds much, and others little.
my $tour = qr{(?:-tour|/gateway|/tests/nodes/scripts/.*)\.yaml$};
my %first_cost;      # scenario => cost of its first seed without a change
my %running;         # process => the place that it changed
my $stopped;         # in a worker: leave as soon as the program has ended

$SIG{$_} = \&stop for qw(INT TERM HUP PIPE);
$| = 1;
# A node process would run another program, such as an installed one without the change.
$ENV{SEEDBED_NODE} = '';
my $work = tempdir('seedbed-mutants.XXXXXX', TMPDIR => 1, CLEANUP => 1);
$ENV{TMPDIR} = $work; # for the files of programs that are killed
exit main();

sub main {
    # Client programs and checks are a part of the test, not of the nodes.
    # broker_client.c is the broker's side of a connection.
    my ($declared, @places) = choose(grep { !/(?:(?<!broker|script)_client|task_load|task_options|_invariants|state_checks)\.c$/ }
                                     map { glob "$source/nodes/$_" } @files);
    my ($next, $shown, $hunted) = (0, 0, 0);

    make_path("$work/$$", "$work/digests");
    $first_cost{$_} = cost($_, original_runs($_, '1..1')) for @scenarios;
    printf $row, 'place', 'operator', 'runs', 'CPU s', 'found by', 'change';
    # The order is fixed, and the first $count mutants that change behaviour are hunted,
    # however many jobs there are.
    while (%running || $next < @places && $hunted < $count) {
        while ($next < @places && keys %running < $jobs
               && $hunted + keys %running < $count) {
            start($places[$next++], $declared);
        }
        my $process = wait;
        my $place = delete $running{$process};

        take_result($place, $process);
        $hunted++ if $place->{verdict} =~ /^(?:found|missed)$/;
        show($places[$shown++]) while $shown < $next && $places[$shown]{verdict};
    }
    warn "mutants: equivalent.txt is wrong about $_->{file}: $_->{function}(): $_->{change}\n"
        for grep { $_->{verdict} =~ /^(?:found|missed)$/ && is_listed($_, $declared) }
        @places[0 .. $next - 1];
    return summary(@places[0 .. $next - 1]);
}

# Returns what is declared equivalent, and all places in the order that belongs to the
# commit; or nothing, and those of the list MUTANTS.
sub choose {
    my @paths = map { s{^\Q$source\E/}{}r } @_;

    if ($ENV{MUTANTS}) {
        my $list = read_file($ENV{MUTANTS});

        @paths = grep { $list =~ /^\Q$_\E/m } @paths;
    }
    my @places = map { mutations($_, read_file("$source/$_")) } @paths;

    if ($ENV{MUTANTS}) {
        my $wanted = read_places($ENV{MUTANTS}, @places);

        @places = grep { is_listed($_, $wanted) } @places;
        $count = @places;
        return {}, @places;
    }
    my ($declared, $not_run) = map { read_places("$source/tests/mutants/$_.txt", @places) }
        qw(equivalent not_run);
    my $commit = $ENV{COMMIT} || `git -C '$source' rev-parse HEAD 2>/dev/null`;

    chomp $commit;
    die "mutants: this is not a git checkout; choose mutants with COMMIT=WORD\n"
        if !$commit;
    $_->{order} = md5_hex("$commit $_->{file} $_->{at} $_->{operator}") for @places;
    printf "%d places, of which not_run.txt leaves out %d\n", scalar @places,
        scalar grep { is_listed($_, $not_run) } @places;
    return $declared, sort { $a->{order} cmp $b->{order} }
        grep { !is_listed($_, $not_run) } @places;
}

sub is_listed {
    my ($place, $list) = @_;

    return grep { $list->{$_} } names($place);
}

# The entries that stand for a place. A line without a change, a function or a file
# stands for all of its changes. Without a function, the entry stands for such lines in
# the whole file.
sub names {
    my ($place) = @_;
    my ($file, $function) = ("$place->{file}: ", "$place->{function}()");

    return ($place->{file}, "$file$function",
            map { ("$file$_", "$file$function: $_") } @$place{qw(change source)});
}

# Returns the entries of a list of mutants; what is indented explains them. Names those
# that stand for no place any more, unless their file belongs to another protocol.
sub read_places {
    my ($file, @places) = @_;
    my %named = map { $_ => 1 } map { names($_) } @places;
    my $list = {map { $_ => 1 } grep { /^[^\s#]/ } split /\n/, read_file($file)};

    warn 'mutants: ', basename($file), " is outdated: $_\n"
        for grep { !$named{$_} && /^([^:]*)/ && ($named{$1} || !-e "$source/$1") } sort keys %$list;
    return $list;
}

# Hunts a mutant in a process group of its own.
sub start {
    my ($place, $declared) = @_;
    my $process = fork // die "mutants: fork: $!\n";

    if ($process) {
        $running{$process} = $place;
        return;
    }
    setpgrp;
    $SIG{$_} = sub { $stopped = 1 } for qw(INT TERM HUP PIPE);
    make_path("$work/$$");
    write_file("$work/$$/result", join "\t", build_and_hunt($place, $declared));
    exit 0;
}

# Returns the verdict: `none` if the change counts for nothing, `declared`, `found`,
# `missed`, or `same` if no digest of any run differs; then the number of runs, CPU
# seconds, and who found it.
sub build_and_hunt {
    my ($place, $declared) = @_;
    my $text = read_file("$source/$place->{file}");
    my $original = "$work/" . md5_hex($place->{file}) . '.o'; # for all mutants of the file

    if (!-e $original) {
        rename compile($place->{file}, $text) // die("mutants: $place->{file} does not compile\n"),
            $original or die "mutants: $original: $!\n";
    }
    substr $text, $place->{at}, $place->{size}, $place->{new};
    my $object = compile($place->{file}, $text);

    return 'none' if !defined $object || read_file($object) eq read_file($original);
    run("$ENV{MUTANT_LINK} -s -o $work/$$/seedbed $object $ENV{MUTANT_LIBS}") == 0
        or die "mutants: cannot link $place->{file}\n";
    return hunt("$work/$$/seedbed", scalar is_listed($place, $declared));
}

# Returns the object file, or nothing. Paths are short and relative, so that a cache
# of objects knows them again.
sub compile {
    my ($file, $text) = @_;
    my $folder = sprintf "%s/%s/%s", $work, $$, md5_hex($text);

    make_path("$folder/" . dirname $file);
    write_file("$folder/$file", $text);
    return if run("cd $folder && $ENV{MUTANT_CC} $optimize -g0 -w -c -o object.o $file"
                  . " -iquote $source/" . dirname $file);
    return "$folder/object.o";
}

# Each tour runs once before all others.
# The scenario comes next that will then have cost least. It runs one seed at first, and
# then sweeps of doubling size. A mutant that is declared equivalent has a tenth of the time
# to change a digest. If it does, it counts like any other.
sub hunt {
    my ($program, $declared) = @_;
    my ($runs, $differs, $start) = (0, 0, cpu());
    my @tries = map { {scenario => $_, first => 1, seeds => 1, cost => $first_cost{$_}} } @scenarios;
    my @tours = sort { $a->{cost} <=> $b->{cost} } grep { $_->{scenario} =~ $tour } @tries;

    while (1) {
        my ($try) = @tours ? shift @tours : sort { $a->{cost} <=> $b->{cost} } @tries;
        my $range = "$try->{first}.." . ($try->{first} + $try->{seeds} - 1);
        my @run = sweep($program, $try->{scenario}, $range);
        my ($failed) = grep { fails($_) } @run;
        my $used = cpu() - $start;

        $runs += @run;
        if ($failed) {
            original_digests($try->{scenario},
                             $failed->{seed} ? "$failed->{seed}..$failed->{seed}" : $range);
            return ('found', $runs, $used,
                    basename($try->{scenario}, '.yaml') . ": $failed->{signature}");
        }
        if (!$differs) {
            my $before = cpu();

            $differs = digests(@run) ne original_digests($try->{scenario}, $range);
            $start += cpu() - $before;
        }
        return ('declared', $runs, $used, '') if $declared && !$differs && $used > $limit / 10;
        return ($differs ? 'missed' : 'same', $runs, $used, '') if $stopped || $used > $limit;
        $try->{first} += $try->{seeds};
        $try->{seeds} = max($sweep_seeds, 2 * $try->{seeds});
        $try->{cost} += cost($try->{scenario}, @run) / @run * $try->{seeds};
    }
}

# About proportional to the time that the runs take, and the same on all machines.
# Broad scenarios count less, and tours more.
sub cost {
    my $scenario = shift;
    my $cost = 0;

    $cost += ($_->{events} || 0) + ($_->{metric_sent_bytes} || 0) / 300 for @_;
    return $cost * $broad_share if $scenario =~ $tour;
    return basename($scenario) =~ /swarm|chaos|operator|random/ ? $cost / $broad_share : $cost;
}

sub fails {
    return $_[0]{verdict} !~ /^(?:pass|unknown)$/;
}

sub digests {
    return join ' ', map { $_->{digest} // '' } @_;
}

# Returns the runs without a change, and keeps their digests for all mutants. A seed that
# fails without a change would "find" every mutant, so it ends the hunt.
sub original_runs {
    my ($scenario, $range) = @_;
    my @runs = sweep('./seedbed', $scenario, $range);

    die 'mutants: ', basename($scenario), ' fails without any change, seed ',
        $_->{seed} // $range, ": $_->{signature}\n" for grep { fails($_) } @runs;
    write_file("$work/$$/digests", digests(@runs));
    rename "$work/$$/digests", digests_file(@_) or die "mutants: $work/digests: $!\n";
    return @runs;
}

sub original_digests {
    original_runs(@_) if !-e digests_file(@_);
    return read_file(digests_file(@_));
}

sub digests_file {
    return "$work/digests/" . md5_hex("@_");
}

# Returns a row like those of sweep() for seed 1, at a third of the cost of a sweep.
sub run_first {
    my ($program, $scenario) = @_;
    my $file = "$work/$$/run.json";

    run("ulimit -t $limit; ulimit -v $memory_max; $program run $scenario --seed 1"
        . " $without_duties --no-out --json >$file");
    my $json = read_file($file);

    return {verdict => 'error', signature => "seedbed ends with status $?",
            metric_sent_bytes => $json =~ /"sent_bytes" : (\d+)/ ? 0 + $1 : 0,
            $json =~ /^  "(seed|verdict|signature|digest|events)" : "?(.*?)"?,?$/mg};
}

# Returns the table's row of each run.
sub sweep {
    my ($program, $scenario, $range) = @_;

    return run_first($program, $scenario) if $range eq '1..1';
    # The last sweep of a hunt may take longer than all before it. That is no hang.
    my $seconds = 2 * $limit + 2;
    my $table = "$work/$$/runs.csv";
    my @runs;

    unlink $table;
    run("ulimit -t $seconds; ulimit -v $memory_max; $program sweep $scenario --seeds $range --jobs 1"
        . " $without_duties --fail-fast 1 --no-out --quiet --csv $table");
    return {verdict => 'error', signature => "seedbed ends with status $?"} if !-s $table;

    my ($names, @lines) = map { [/("(?:[^"]|"")*"|[^,]+|(?<=,)(?=,))/g] }
        split /\n/, read_file($table);

    for (@lines) {
        my %run;

        @run{@$names} = map { s{^"|"$}{}gr } @$_;
        push @runs, \%run;
    }
    return @runs;
}

# The CPU seconds of all ended children.
sub cpu {
    my (undef, undef, $user, $system) = times;

    return $user + $system;
}

sub take_result {
    my ($place, $process) = @_;
    my $file = "$work/$process/result";

    if (!-e $file) {
        end_workers();
        die "mutants: no result for $place->{file}:$place->{line}\n";
    }
    @$place{qw(verdict runs cpu by)} = split /\t/, read_file($file);
    remove_tree("$work/$process");
}

sub show {
    my ($place) = @_;

    printf $row, "$place->{file}:$place->{line}" =~ s/^nodes.//r, $place->{operator},
        $place->{runs}, sprintf('%.1f', $place->{cpu}),
        $place->{by} || $words{$place->{verdict}},
        $place->{change}
        if $place->{runs};
}

# Lists the mutants that are left, and returns the exit code.
sub summary {
    my %by;

    push @{$by{$_->{verdict}}}, $_ for @_;
    my ($found, $same, $missed) = map { $_ // [] } @by{qw(found same missed)};
    my $hunted = @$found + @$missed;
    my $declared = @{$by{declared} // []};

    print "\nNot found:\n" if @$missed;
    print "$_->{file}: $_->{function}(): $_->{change}\n" for @$missed;
    print "\nNo digest of any run differs. Equivalent, or is a condition missing?\n"
        if @$same;
    print "$_->{file}: $_->{function}(): $_->{change}\n" for @$same;
    printf "\n%d of %d mutants that change behaviour are found (goal: %d %%)\n",
        scalar @$found, @$found + @$missed, $goal;
    print scalar(grep { $_->{by} =~ /: duty-/ } @$found), " of them first by a duty\n";
    print scalar @$same, " others change no digest\n";
    printf "%d of %d are found if these count as missed (%d %%)\n", scalar @$found,
        $hunted + @$same, 100 * @$found / ($hunted + @$same || 1);
    print "$declared others are declared equivalent\n";
    return !@$found || @$found * 100 < $goal * (@$found + @$missed)
        || $declared * 100 > $declared_max * $hunted;
}

sub run {
    my ($command) = @_;

    return system 'sh', '-c', "($command) >/dev/null 2>$work/$$/stderr";
}

sub read_file {
    my ($file) = @_;

    open my $handle, '<', $file or die "mutants: $file: $!\n";
    local $/;
    return <$handle> // '';
}

sub write_file {
    my ($file, $text) = @_;

    open my $handle, '>', $file or die "mutants: $file: $!\n";
    print $handle $text;
    close $handle or die "mutants: $file: $!\n";
}

# Lets the workers end their programs before the folder goes.
sub end_workers {
    my @groups = map { -$_ } keys %running;

    kill TERM => @groups;
    1 while wait != -1;
    # A compiler outlives its shell for a moment, and may still write there.
    for (1 .. 250) {
        last if !kill KILL => @groups;
        select undef, undef, undef, 0.02;
    }
}

sub stop {
    end_workers();
    exit 130;
}
