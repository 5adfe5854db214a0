/* SPDX-License-Identifier: Apache-2.0 */
/* The jobs that a text has, or what is wrong with it. The headers are those of
 * public traces; the values are made up. */
#include <check.h>
#include <inttypes.h>

#include "nodes/scheduler/jobs/job_trace.h"

#define REST  " -1 -1 -1 -1 -1 -1 -1\n"
#define SACCT "JobID|Submit|Elapsed|"
#define HEAD  "submit,run_time,cpus\n"

/* A job is name@submit+run cpus/gpus/memory priority exit code. The counts of
 * lines that are left out follow. An error is given by its beginning. */
static const char *const rows[][2] = {
    {"; MaxProcs: 8\n\n"
     " 1 100 5 60.25 4 -1 -1 2 -1 -1 1" REST
     "2\t90.5 -1 1e2 -1 3.7 7 2 -1 -1 0" REST
     "3 100 -1 9 2 -1 7 -1 -1 1 5" REST,
     "2@0+100000 2/0/14336 0 1; 1@9500+60250 4/0/0 0 0; 3@9500+9000 2/0/2048 0 "
     "0; 0 0 0"},
    {"1 0 -1 -1 -1 -1 -1 2 -1 -1 5" REST "2 0 -1 0 2 -1 -1 2 -1 -1 5" REST
     "3 0 -1 5 0 -1 -1 -1 -1 -1 1" REST "4 -1 -1 5 1 -1 -1 1 -1 -1 1" REST
     "5 7 -1 0 1 -1 -1 1 -1 -1 1" REST "5 7 -1 0 1 -1 -1 1 -1 -1 3" REST,
     "5@0+0 1/0/0 0 0; 2 2 1"},
    {"Our jobs\r\n\r\nName;Submit time (ms);Run time "
     "[min];CPUs;Memory;Priority;Exit code\r\n"
     "\"a;\"\"b\";2500;1,5;0,5;2 KiB;-3;7\r\n;;;;;;\r\nc;500;2 s;1;;;",
     "c@0+2000 1/0/0 0 0; a;\"b@2000+90000 1/0/2048 -3 7; 0 0 0"},
    /* Helios and Acme. */
    {"job_id,user,gpu_num,cpu_num,state,submit_time,start_time,end_time,"
     "duration\n"
     "a,u,8,32,FAILED,2024-03-01 08:00:00+08:00,,,10\n"
     "b,u,0,1,COMPLETED,2024-02-29 23:59,,,20\n"
     "c,u,1,1,CANCELLED,2024-03-02,,,0\n",
     "b@0+20000 1/0/0 0 0; a@60000+10000 32/8/0 0 1; 1 0 0"},
    /* Alibaba. */
    {"name,cpu_milli,memory_mib,num_gpu,gpu_milli,pod_phase,creation_time,"
     "deletion_time,scheduled_time\n"
     "a,2500,1,2,1000,Running,5,30,10\nb,1000,1,1,500,Pending,6,30,\n",
     "a@0+20000 3/2/1048576 0 0; 1 0 0"},
    {"job_name,cpu_request,gpu_request,worker_num,submit_time,duration\na,4.0,"
     "1.0,3,0,0.30000000000000004\n",
     "a@0+300 12/3/0 0 0; 0 0 0"},
    /* Tiresias. */
    {"job_id,num_gpu,submit_time,duration\r0,2,30,5\r1,,30,5\r",
     "0@0+5000 0/2/0 0 0; 0 1 0"},
    /* Slurm. */
    {"JobID|Submit|Elapsed|NCPUS|ReqMem|ExitCode\n7|2024-01-01T00:00:00|1-01:"
     "01:01|2|1K|0:9\n7.batch|2024-01-01T00:00:00|1-01:01:01|2||0:9\n",
     "7@0+90061000 2/0/1024 0 137; 0 0 1"},
    {SACCT "AllocTRES|ReqTRES|ReqMem\n"
           "1|0|1|billing=9,cpu=8,gres/gpu:a=2,gres/gpu=2,mem=2K|cpu=1|1Kc\n"
           "2|0|1||cpu=2,gres/gpu:a=1,gres/gpu:b=2,gres/gpumem=9G,node=3|1Kn\n",
     "1@0+1000 8/2/2048 0 0; 2@0+1000 2/3/3072 0 0; 0 0 0"},
    {SACCT "NCPUS|NNodes|ReqMem\n1|0|1|4|2|1Kc\n2|0|1|4|2|1Kn\n3|0|1|4||0n\n",
     "1@0+1000 4/0/4096 0 0; 2@0+1000 4/0/2048 0 0; 3@0+1000 4/0/0 0 0; 0 0 0"},
    {SACCT "NCPUS|State|ExitCode\n1|0|1|1|TIMEOUT|0:0\n2|0|1|1|NODE_FAIL|0:0\n"
           "3|0|1|1|CANCELLED by 5|0:0\n4|0|0|1|DEADLINE|0:0\n",
     "1@0+1000 1/0/0 0 1; 2@0+1000 1/0/0 0 1; 3@0+1000 1/0/0 0 1; 1 0 0"},
    {"JobIDRaw," HEAD "6.extern,0,1,1\n7,0,1,1\n7.0,0,1,1\n8.pbs,0,1,1\n",
     "7@0+1000 1/0/0 0 0; 8.pbs@0+1000 1/0/0 0 0; 0 0 2"},
    {"JobName," HEAD "batch,0,1,1\n", "input:2: JobName: found \"batch\""},
    {SACCT "NCPUS|ReqMem\n1|0|1|4|1Gn\n", "input:2: ReqMem: found \"1Gn\""},
    {SACCT "NCPUS|State\n1|0|1|4|ODD\n", "input:2: State: found \"ODD\""},
    {SACCT "NCPUS|ReqGRES\n1|0|1|4|gpu:2\n", "input:2: ReqGRES: found"},
    {SACCT "AllocTRES\n1|0|1|billing=1+\n", "input:2: AllocTRES: found"},
    {SACCT "AllocTRES\n1|0|1|1=8,2=100\n", "input:2: AllocTRES: found"},
    {"", "input:0: found no job with"},
    {HEAD "1,,1\n", "input:0: found no job with"},
    {";\r\n1 0 -1 5\r\n", "input:2: found 4 fields, expected the 18"},
    {"1 0 -1 5x 1 -1 -1 1 -1 -1 1" REST, "input:1: run time: found \"5x\""},
    {"1 0 -1 5 1e15 -1 1e15 1 -1 -1 1" REST, "input:1: found more than 8 EiB"},
    {"1,2,3\n", "input:1: found no job trace"},
    {"duration,cpus\n", "input:1: found no column for the submit time"},
    {"submit,end,cpus\n", "input:1: found no column for the run time"},
    {"submit,duration\n", "input:1: found no column for the size"},
    {"submit,run,cpus,CPUs\n", "input:1: found the column CPUs twice"},
    {"submit,run,cpus,mem\n1,1,1,512\n", "input:2: mem: found \"512\""},
    {HEAD "\"1\n\",1,1\n1,2\n", "input:4: found 2 fields, expected 3"},
    {HEAD "1,2,5,1\n", "input:2: found 4 fields, expected 3"},
    {HEAD "1,\"2,1\n", "input:2: found a quote that is never closed"},
    {HEAD "1,\"1,200\",1\n", "input:2: run_time: found \"1,200\""},
    {HEAD "1,10:30,1\n", "input:2: run_time: found \"10:30\""},
    {HEAD "45730.375,1,1\n", "input:0: found submit times that may be dates"},
    {HEAD "1,1,1e30\n", "input:2: cpus: found \"1e30\""},
    {HEAD "01/02/2024,1,1\n", "input:2: submit: found \"01/02/2024\""},
    {HEAD "1700000000000,1,1\n", "input:2: submit: found \"1700000000000\""},
    {HEAD "2024-01-01,1,1\n5,1,1\n", "input:3: submit: found \"5\""},
};

START_TEST(a_text_is_read_or_refused)
{
    char error[256] = "";
    JobTrace *trace = job_trace_read(rows[_i][0], error, sizeof(error));
    g_autoptr(GString) said = g_string_new(NULL);

    if (trace == NULL) {
        ck_assert_msg(g_str_has_prefix(error, rows[_i][1]), "%s", error);
        return;
    }
    for (unsigned i = 0; i < trace->jobs->len; i++) {
        const Job *job = &g_array_index(trace->jobs, Job, i);

        g_string_append_printf(said,
                               "%s@%" PRId64 "+%" PRId64 " %" PRId64 "/%" PRId64
                               "/%" PRId64 " %" PRId64 " %u; ",
                               job->name, job->submit_ms, job->run_ms,
                               job->cpus, job->gpus, job->memory, job->priority,
                               job->exit_code);
    }
    g_string_append_printf(said, "%u %u %u", trace->never_ran,
                           trace->incomplete, trace->parts);
    ck_assert_str_eq(said->str, rows[_i][1]);
    job_trace_free(trace);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("job_trace");
    TCase *tcase = tcase_create("job_trace");
    SRunner *runner = srunner_create(suite);
    int failed;

    tcase_add_loop_test(tcase, a_text_is_read_or_refused, 0,
                        G_N_ELEMENTS(rows));
    suite_add_tcase(suite, tcase);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? 0 : 1;
}
