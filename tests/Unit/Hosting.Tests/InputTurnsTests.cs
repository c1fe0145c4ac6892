using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Hosting.Tests;

public sealed class InputTurnsTests
{
    private readonly KeyedLocks _locks = new();

    [Fact]
    public async Task Input_waits_only_for_its_own_tenant()
    {
        Task<int> waiting;
        using (await _locks.EnterAsync("busy", default))
        {
            waiting = ReadAsync("busy", default);
            Assert.Equal(3, await ReadAsync("other", default));
            Assert.False(waiting.IsCompleted);
        }
        Assert.Equal(3, await waiting);
    }

    [Fact]
    public async Task The_wait_for_a_turn_can_be_canceled()
    {
        using var busy = await _locks.EnterAsync("busy", default);
        using var abandoned = new CancellationTokenSource();
        var waiting = ReadAsync("busy", abandoned.Token);

        await abandoned.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    private async Task<int> ReadAsync(string tenant, CancellationToken cancellationToken)
    {
        await using var connection = new InputTurns(_locks).Limit(new MemoryStream([1, 2, 3]), tenant);
        return await connection.ReadAsync(new byte[10], cancellationToken);
    }
}
