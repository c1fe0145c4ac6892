using Google.Protobuf;
using MiniKube.Node.Kubelet.Probes;

namespace MiniKube.Kubelet.Tests;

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
}
