using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Tuning;

namespace MiniKube.ApiServer.Tests.Tuning;

/// <summary>The tests run in the thread pool, because xUnit's synchronization context keeps continuations from running inline.</summary>
public sealed class WriteBatcherTests
{
    private readonly Queue<Action> _scheduled = new();
    private readonly List<string> _steps = [];
    private readonly WriteBatcher _batcher;

    public WriteBatcherTests() => _batcher = new(_scheduled.Enqueue);

    [Fact]
    public Task Only_writes_of_the_same_user_and_namespace_take_their_steps_together() => Task.Run(async () =>
    {
        await RunAsync(WriteAsync("u", user: "other"), WriteAsync("n", ns: "other"), WriteAsync("a"), WriteAsync("b"));
        await RunAsync(WriteAsync("c"));

        Assert.Equal(["u1", "u2", "n1", "n2", "a1", "b1", "a2", "b2", "c1", "c2"], _steps);
    });

    [Fact]
    public Task Nodes_share_a_batch_only_with_each_other() => Task.Run(async () =>
    {
        await RunAsync(WriteAsync("u"), WriteAsync("n", "system:node:a", ns: "other"), WriteAsync("a", "system:node:a"),
            WriteAsync("b", "system:node:b"));

        Assert.Equal(["u1", "u2", "n1", "n2", "a1", "b1", "a2", "b2"], _steps);
    });

    [Fact]
    public Task A_full_batch_takes_no_more_writes() => Task.Run(async () =>
    {
        await RunAsync([.. Enumerable.Range(0, WriteBatcher.MaxWrites).Select(_ => WriteAsync("a")), WriteAsync("b")]);

        Assert.Equal(["a2", "b1", "b2"], _steps[^3..]);
    });

    [Fact]
    public Task Writes_that_wait_or_fail_do_not_stop_the_others() => Task.Run(async () =>
    {
        var webhook = new TaskCompletionSource();
        Task waiting = WriteAsync("w", wait: webhook.Task);
        Task failing = WriteAsync("f", wait: Task.FromException(new IOException()));

        await RunAsync(WriteAsync("a"));
        webhook.SetResult();

        await waiting;
        await Assert.ThrowsAsync<IOException>(() => failing);
        Assert.Equal(["w1", "f1", "a1", "a2", "w2"], _steps);
    });

    [Fact]
    public Task A_write_that_holds_a_lock_does_not_wait_for_the_others() => Task.Run(async () =>
    {
        await RunAsync(WriteAsync("a", held: Stream.Null), WriteAsync("b"));

        Assert.Equal(["a1", "a2", "b1", "b2"], _steps);
    });

    private Task RunAsync(params Task[] writes)
    {
        while (_scheduled.TryDequeue(out Action? action))
            action();
        Assert.All(writes, write => Assert.True(write.IsCompleted));
        return Task.WhenAll(writes);
    }

    private async Task WriteAsync(string name, string user = "alice", string ns = "default", Task? wait = null, IDisposable? held = null)
    {
        var caller = new UserInfo { Name = user, Groups = [NodeIdentity.Group] }; // the name decides whether it is a node
        RequestContext c = Requests.Context(new InMemoryObjects(), "", "pods", ns: ns, user: caller);
        await _batcher.JoinAsync(c);
        c.BeginWrite();
        if (held is not null)
            c.Locks!.Add(held);
        _steps.Add(name + "1");
        await (wait ?? Task.CompletedTask);
        await WriteBatcher.YieldAsync(c);
        _steps.Add(name + "2");
    }
}
