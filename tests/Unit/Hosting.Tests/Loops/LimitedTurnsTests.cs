using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Hosting.Tests.Loops;

#pragma warning disable CS0618 // released programs use this wrapper
public sealed class LimitedTurnsTests
{
    [Fact]
    public async Task An_operation_waits_at_most_one_turn_for_another_with_its_key()
    {
        var time = new FakeTimeProvider();
        var turns = new LimitedTurns(1, TimeSpan.FromSeconds(1), time);
        Task first = turns.RunAsync("a", () => new TaskCompletionSource().Task, CancellationToken.None);

        Task second = turns.RunAsync("a", () => Task.CompletedTask, CancellationToken.None);
        await turns.RunAsync("b", () => Task.CompletedTask, CancellationToken.None);

        Assert.False(second.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(1));
        await second;
        Assert.False(first.IsCompleted);
    }
}
