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
            Assert.Equal(100, await ReadAsync("other", default));
            Assert.False(waiting.IsCompleted);
        }
        Assert.Equal(100, await waiting);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(31)]
    public async Task The_end_of_a_connection_and_a_TLS_alert_are_read_at_once(int length)
    {
        using var busy = await _locks.EnterAsync("busy", default);
        Assert.True(ReadAsync("busy", default, length).IsCompletedSuccessfully);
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

    private async Task<int> ReadAsync(string tenant, CancellationToken cancellationToken, int length = 100)
    {
        await using var connection = new InputTurns(_locks).Limit(new MemoryStream(new byte[length]), tenant);
        return await connection.ReadAsync(new byte[1000], cancellationToken);
    }
}
