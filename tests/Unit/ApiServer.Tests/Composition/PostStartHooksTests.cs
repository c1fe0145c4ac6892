using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.ApiServer.Tests.Composition;

public sealed class PostStartHooksTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _time = new(Requests.Now);
    private readonly InMemoryObjects _objects = new();

    [Fact]
    public async Task A_deleted_namespace_returns_although_other_hooks_fail_or_hang()
    {
        var never = new TaskCompletionSource();
        var nextRound = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var namespaces = new SystemNamespaces(_objects, _objects);
        PostStartHooks hooks = Hooks(
            new Hook(run => run == 1 ? Task.CompletedTask : never.Task),
            new Hook(run => run == 1 ? Task.CompletedTask : throw new InvalidOperationException("broken")),
            new Hook(async run =>
            {
                await namespaces.RunAsync(default);
                if (run == 2) nextRound.SetResult();
            }));
        using var stop = new CancellationTokenSource();
        await hooks.RunAsync(stop.Token);
        Task repeating = hooks.RepeatAsync(stop.Token);

        _objects.Without("", "namespaces", "", "kube-node-lease");
        _time.Advance(((IStartupTask)namespaces).Interval!.Value);
        await nextRound.Task.WaitAsync(Patience);

        Assert.NotNull(await _objects.FindAsync(_objects.Resource("", "namespaces"), "", "kube-node-lease", default));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => repeating.WaitAsync(Patience));
    }

    [Fact]
    public async Task The_standard_objects_do_not_wait_for_each_other_on_a_slow_disk()
    {
        using var store = new SlowWriter(_objects);
        PostStartHooks hooks = Hooks(new SystemNamespaces(_objects, store), new RbacBootstrap(_objects, store),
            new SystemPriorityClasses(_objects, store), new LegacyTokenTracking(_objects, store, _time));

        Task starting = hooks.RunAsync(default);
        string[] beforeFirstSync = [.. store.Writes];
        store.Sync();
        await starting.WaitAsync(Patience);

        Assert.Equal(store.Writes.Where(resource => !resource.EndsWith("bindings", StringComparison.Ordinal)), beforeFirstSync);
    }

    [Theory]
    [InlineData(null, "2026-01-01")]
    [InlineData("soon", "2026-01-01")]
    [InlineData("2024-05-06", "2024-05-06")]
    public async Task The_day_since_which_tokens_are_tracked_is_published_once(string? stored, string expected)
    {
        const string Name = "kube-apiserver-legacy-service-account-token-tracking";
        if (stored is not null)
            _objects.With("", "configmaps",
                $$"""{"metadata":{"name":"{{Name}}","namespace":"kube-system"},"data":{"since":"{{stored}}"} }""");

        await new LegacyTokenTracking(_objects, _objects, _time).RunAsync(default);

        var found = await _objects.FindAsync(_objects.Resource("", "configmaps"), "kube-system", Name, default);
        Assert.Equal(expected, (string?)found!.Parse()["data"]!["since"]);
    }

    [Theory]
    [InlineData("no space left on device", true)]
    [InlineData("etcdserver: mvcc: database space exceeded", true)]
    [InlineData("the store cannot take the write", false)]
    public void Only_a_full_store_lets_the_server_become_ready_without_its_objects(string failure, bool isReady)
    {
        PostStartHooks hooks = Hooks(new Hook(_ => throw StoreError(failure)));

        Assert.Equal(isReady, hooks.RunAsync(default).IsCompletedSuccessfully);
    }

    [Fact]
    public void An_error_that_only_quotes_a_full_store_does_not_let_the_server_become_ready()
    {
        PostStartHooks hooks = Hooks(new Hook(_ => throw ApiErrors.BadRequest(StoreError("database space exceeded").Message)));

        Assert.False(hooks.RunAsync(default).IsCompleted);
    }

    [Fact]
    public async Task A_postponed_hook_without_an_interval_is_repeated_until_it_succeeds()
    {
        var hook = new Hook(run => run == 1 ? throw StoreError("no space left on device") : Task.CompletedTask) { Interval = null };
        PostStartHooks hooks = Hooks(hook);
        Assert.True(hooks.RunAsync(default).IsCompletedSuccessfully);
        Task repeating = hooks.RepeatAsync(default);

        _time.Advance(TimeSpan.FromMinutes(1));
        await repeating.WaitAsync(Patience);

        Assert.Equal(2, hook.Runs);
    }

    private static StatusException StoreError(string detail) =>
        StoreErrors.ToStatus(new RpcException(new Status(StatusCode.Unavailable, detail)), write: true);

    private PostStartHooks Hooks(params IStartupTask[] hooks) => new(hooks, new HealthChecks(), _time, NullLogger.Instance);

    /// <param name="run">Gets the number of the run, starting at 1.</param>
    private sealed class Hook(Func<int, Task> run) : IStartupTask
    {
        public int Runs { get; private set; }

        public TimeSpan? Interval { get; init; } = TimeSpan.FromSeconds(10);

        public string Name { get; } = Guid.NewGuid().ToString();

        public Task RunAsync(CancellationToken cancellationToken) => run(++Runs);
    }
}
