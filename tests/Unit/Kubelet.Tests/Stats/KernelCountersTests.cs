using Microsoft.Extensions.Time.Testing;
using MiniKube.Node.Kubelet.Stats;

namespace MiniKube.Kubelet.Tests.Stats;

public sealed class KernelCountersTests : IDisposable
{
    private readonly string _top = Directory.CreateTempSubdirectory("mk-counters-").FullName;

    private KernelCounters Kernel => new(_top, _top);

    public void Dispose() => Directory.Delete(_top, recursive: true);

    [Theory]
    [InlineData("9223372036854771712", null)]
    [InlineData("4096", 4096L)]
    public void Cgroup_v1_is_read(string limit, long? expected)
    {
        Write("memory/pod/memory.stat", "rss 1\ntotal_rss 600\ntotal_inactive_file 300\ntotal_pgfault 9\ntotal_pgmajfault 2\ntotal_swap 5");
        Write("memory/pod/memory.usage_in_bytes", "1000");
        Write("memory/pod/memory.limit_in_bytes", limit);
        Write("cpu,cpuacct/pod/cpuacct.usage", "7000");
        Assert.Equal(new Counters(7000, 1000, 700, 600, 9, 2) { Limit = expected, Swap = 5 }, Kernel.OfCgroup("/pod"));
        Assert.Null(Kernel.OfCgroup("/gone"));
    }

    [Fact]
    public void An_empty_folder_does_not_hide_the_controllers_of_the_processor()
    {
        Directory.CreateDirectory($"{_top}/cpu,cpuacct");
        Write("cpu/pod/cpu.cfs_quota_us", "50000");
        Write("cpuacct/pod/cpuacct.stat", "user 200");
        var details = Kernel.DetailsOf("/pod");
        Assert.Equal(50000, details.Throttling?.QuotaMicroseconds);
        Assert.Equal(2, details.UserSeconds);
    }

    [Theory]
    [InlineData("max", null)]
    [InlineData("4096", 4096L)]
    public void Cgroup_v2_is_read(string limit, long? expected)
    {
        Write("cgroup.controllers", "cpu memory");
        Write("memory.stat", "anon 50\nfile 30\ninactive_file 10");
        Write("pod/memory.stat", "anon 600\nfile 350\ninactive_file 300\npgfault 9\npgmajfault 2");
        Write("pod/memory.current", "1000");
        Write("pod/memory.max", limit);
        Write("pod/memory.swap.current", "5");
        Write("pod/memory.swap.max", limit);
        Write("pod/cpu.stat", "usage_usec 7\nuser_usec 4");
        Write("pod/io.pressure", "some avg10=1.50 avg60=0.25 avg300=0.00 total=40\nfull avg10=0.50 avg60=0.00 avg300=0.00 total=20");
        var pressure = new PsiStats(Full: new(20, 0.5, 0, 0), Some: new(40, 1.5, 0.25, 0));
        Assert.Equal(new Counters(7000, 1000, 700, 600, 9, 2) { Limit = expected, Swap = 5, SwapLimit = expected, IoPressure = pressure },
            Kernel.OfCgroup("/pod"));
        Assert.Equal(new Counters(0, 80, 70, 50, 0, 0), Kernel.OfCgroup("/"));
        Assert.Null(Kernel.OfCgroup("/gone"));
    }

    [Fact]
    public void Interfaces_are_read_without_loopback_and_the_links_to_pods()
    {
        Write("7/net/dev", """
            Inter-|   Receive                                                |  Transmit
             face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
                lo:    9000       1    0    0    0     0          0         0     9000       1    0    0    0     0       0          0
            veth1a:    9000       1    0    0    0     0          0         0     9000       1    0    0    0     0       0          0
              ens3:123456789     10    1    0    0     0          0         0      500       5    2    0    0     0       0          0
            """);
        var network = Kernel.NetworkOf("7", new Time(Samples.Start))!;
        Assert.Equal([new InterfaceStats("ens3", 123456789, 1, 500, 2)], network.Interfaces);
        Assert.Equal(("ens3", 123456789), (network.Name, network.RxBytes));
    }

    [Fact]
    public void The_CPU_rate_is_that_since_the_last_request()
    {
        var time = new FakeTimeProvider(Samples.Start);
        var rates = new CpuRates(time);
        long After(double seconds, long used)
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            rates.BeginRound();
            return rates.NanoCores("a", used, Samples.Start);
        }
        Assert.Equal([100, 500, 500, 0], [After(10, 1000), After(2, 2000), After(0.1, 2000), After(5, 2000)]);
    }

    private void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_top, file))!);
        File.WriteAllText(Path.Combine(_top, file), text + "\n");
    }
}
