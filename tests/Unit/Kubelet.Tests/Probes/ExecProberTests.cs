using Google.Protobuf;
using MiniKube.Node.Kubelet.Probes;

namespace MiniKube.Kubelet.Tests.Probes;

public sealed class ExecProberTests
{
    [Fact]
    public async Task Only_the_beginning_of_a_large_output_is_decoded()
    {
        const int size = 4_000_000;
        var runtime = new FakeRuntime(new TestTime()) { ExecResponse = { Stdout = ByteString.CopyFrom(new byte[size]) } };

        var before = GC.GetAllocatedBytesForCurrentThread();
        var probe = new ExecProber(runtime).RunAsync(new Pod(), "c", ["yes"], TimeSpan.Zero, default);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, size);
        Assert.Equal(ExecProber.MaxOutput, (await probe).Output.Length);
    }

    [Fact]
    public async Task References_to_variables_are_expanded_in_a_probe()
    {
        await using var world = new WorkerWorld();
        var container = Samples.Container("main") with { Env = [new() { Name = "PORT", Value = "5432" }] };
        var pod = Samples.Pod(container);
        world.Start(pod);
        var id = (await world.SeeAsync(s => s.Phase == "Running")).ContainerStatuses![0].ContainerID!.Split("://")[1];

        await new ExecProber(world.Runtime).ProbeAsync(new ProbeTarget(pod, container, id, ""),
            new Probe { Exec = new() { Command = ["ready", "-p", "$(PORT)", "$(date)"] } }, TimeSpan.Zero, default);

        Assert.Contains("exec main ready -p 5432 $(date)", world.Runtime.Calls);
    }
}
