using MiniKube.Benchmarks;
using MiniKube.Benchmarks.Api;
using MiniKube.Benchmarks.Charts;
using MiniKube.Benchmarks.Cluster;
using MiniKube.Benchmarks.Controllers;
using MiniKube.Benchmarks.Expressions;
using MiniKube.Benchmarks.Scale;
using MiniKube.Benchmarks.Scheduling;
using MiniKube.Benchmarks.Store;
using MiniKube.Benchmarks.Testing;
using MiniKube.Benchmarks.Waits;

return args switch
{
    ["waits", .. var rest] => await BenchmarkCommand.RunAsync<WaitsOptions>("waits", rest, WaitsBenchmark.RunAsync),
    ["scale", .. var rest] => await BenchmarkCommand.RunAsync<ScaleOptions>("scale", rest, ScaleBenchmark.RunAsync),
    ["chart", .. var rest] => await BenchmarkCommand.RunAsync<ChartOptions>("chart", rest, ChartCommand.RunAsync),
    ["store", .. var rest] => await BenchmarkCommand.RunAsync<StoreBenchmarkOptions>("store", rest, StoreBenchmark.RunAsync),
    ["apiserver", .. var rest] => await BenchmarkCommand.RunAsync<ApiBenchmarkOptions>("apiserver", rest, ApiBenchmark.RunAsync),
    ["testing", .. var rest] => await BenchmarkCommand.RunAsync<TestingBenchmarkOptions>("testing", rest, TestingBenchmark.RunAsync),
    ["scheduler", "devices", .. var rest] =>
        await BenchmarkCommand.RunAsync<DeviceBenchmarkOptions>("scheduler devices", rest, DeviceBenchmark.RunAsync),
    [.., "--help" or "-h"] => Usage(),
    ["cluster", .. var rest] => await BenchmarkCommand.RunAsync(() => ClusterBenchmark.RunAsync(ClusterBenchmarkOptions.Parse(rest))),
    ["scheduler", "large", .. var rest] => await BenchmarkCommand.RunAsync(() => LargeClusterBenchmark.RunAsync(rest)),
    ["scheduler", .. var rest] => await SchedulerBenchmark.RunAsync(rest),
    ["controller-manager", .. var rest] => await BenchmarkCommand.RunAsync(() => ControllerManagerBenchmark.RunAsync(rest)),
    ["cel"] => ExpressionBenchmark.Run(),
    _ => Usage(),
};

static int Usage()
{
    Console.Error.WriteLine("usage: mk-bench waits [--builds FOLDER,FILE.deb] [--only cluster,test-cluster,machines] (see its --help)");
    Console.Error.WriteLine("       mk-bench store [--quick] [--etcd PATH] [--workloads cold,get,...]; --help lists all its options");
    Console.Error.WriteLine("       mk-bench apiserver [--peer PATH-OF-kube-apiserver] [--etcd PATH] [--rows ROW,...] (see its --help)");
    Console.Error.WriteLine("       mk-bench scheduler [--nodes 3,100,1000] [--pods 2000] [--latency-ms 2] [--elsewhere 0]");
    Console.Error.WriteLine(
        "       mk-bench scheduler large [--nodes 5000] [--bound 100000] [--pods 3000] [--quiet-seconds 30] [--program PATH]");
    Console.Error.WriteLine("       mk-bench scheduler devices [--nodes 500] [--pods 2000] [--per-pod 2] [--peer PATH-OF-kube-scheduler]");
    Console.Error.WriteLine("       mk-bench controller-manager [--nodes 5000] [--pods 100000] [--changes 2] [--program PATH]");
    Console.Error.WriteLine(
        "       mk-bench cluster [--only idle,failover,kubelet,pods,scale,services,machines] [--idle-seconds 60] [--state /var/lib/mk-bench] [--mk PATH-OF-mk] [--package PATH-OF-deb]");
    Console.Error.WriteLine("       mk-bench testing [--only first,further,search,explore,rehearse,large] [--peer PATH] (see its --help)");
    Console.Error.WriteLine("       mk-bench scale [--nodes 5000] [--rate 200] [--grow 500]; --help lists all its options");
    Console.Error.WriteLine("       mk-bench cel");
    Console.Error.WriteLine("       mk-bench chart --ratios FILE,... [--title TEXT]");
    Console.Error.WriteLine("Those that start our programs take them from --bundle FOLDER, in the ordinary or the native form.");
    return 2;
}
