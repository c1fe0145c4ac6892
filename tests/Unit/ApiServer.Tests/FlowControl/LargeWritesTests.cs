using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.FlowControl;

namespace MiniKube.ApiServer.Tests.FlowControl;

public sealed class LargeWritesTests
{
    [Fact]
    public async Task A_write_waits_up_to_a_second_for_another_one_in_its_namespace()
    {
        var time = new FakeTimeProvider();
        var writes = new LargeWrites(1, time);
        var c = Requests.Context(new InMemoryObjects(), "", "configmaps", "create");
        Task first = writes.RunAsync(c, () => new TaskCompletionSource().Task);
        Task second = writes.RunAsync(c, () => Task.CompletedTask);

        await writes.RunAsync(c.For("create", "other", ""), () => Task.CompletedTask);
        Assert.False(second.IsCompleted);

        time.Advance(TimeSpan.FromSeconds(1));
        await second;
        Assert.False(first.IsCompleted);
    }
}
