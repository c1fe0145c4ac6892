using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>Many requests at once under a quota, on a slow disk and on several servers. Each plugin stands for one server.</summary>
public sealed class QuotaBatchTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly FakeTimeProvider _time = new(Requests.Now);
    private readonly InMemoryObjects _objects = new();
    private readonly SlowWriter _store;
    private readonly ResourceQuotaPlugin _server;

    public QuotaBatchTests()
    {
        _store = new SlowWriter(_objects);
        _server = new ResourceQuotaPlugin(_objects);
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task The_requests_that_wait_for_a_slow_write_are_charged_together()
    {
        SetQuota("q", pods: 1000);
        var first = CreateAsync(_server, "first");
        await _store.UntilWriteAsync();
        var waiting = Enumerable.Range(0, 150).Select(i => CreateAsync(_server, $"p{i}")).ToList();

        _time.Advance(TimeSpan.FromSeconds(30));
        _store.Sync();

        Assert.All(await Task.WhenAll([first, .. waiting]), Assert.Null);
        Assert.Equal(2, _store.Writes.Count);
        Assert.Equal(151, await UsedAsync("q"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Requests_at_the_same_time_fill_a_quota_and_do_not_exceed_it(int count)
    {
        SetQuota("ample", pods: 1000);
        SetQuota("q", pods: 40);
        var servers = Enumerable.Range(0, count).Select(_ => new ResourceQuotaPlugin(_objects)).ToList();
        var requests = Enumerable.Range(0, 90).Select(i => CreateAsync(servers[i % count], $"p{i}")).ToList();

        _store.Sync();
        var refusals = await WhileServersLookAgainAsync(Task.WhenAll(requests));

        Assert.Equal(40, refusals.Count(refusal => refusal is null));
        Assert.All(refusals.OfType<string>(), refusal => Assert.Contains("exceeded quota: q,", refusal, StringComparison.Ordinal));
        Assert.Equal(40, await UsedAsync("q"));
    }

    [Fact]
    public async Task A_busy_server_pauses_so_that_others_can_write_the_quota()
    {
        SetQuota("q", pods: 1000);
        var write = TimeSpan.FromHours(1);
        var starts = new List<DateTimeOffset>();
        var requests = new List<Task<string?>>();
        var last = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        _store.OnWrite = () =>
        {
            starts.Add(_time.GetUtcNow());
            if (starts.Count == 4)
            {
                last.SetResult(true);
                return;
            }

            _time.Advance(write);
            requests.Add(CreateAsync(_server, $"p{starts.Count}"));
        };
        _store.Sync();

        await CreateAsync(_server, "first");
        await WhileServersLookAgainAsync(last.Task, step: TimeSpan.FromMinutes(1));

        Assert.All(await Task.WhenAll(requests), Assert.Null);
        Assert.True(starts[3] - starts[2] >= 2 * write);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_pod_that_is_still_being_written_counts(bool onOtherServer)
    {
        SetQuota("q", pods: 1);
        _store.Sync();
        await AdmitAsync(_server, "a");

        var refusal = await WhileServersLookAgainAsync(CreateAsync(onOtherServer ? new ResourceQuotaPlugin(_objects) : _server, "b"));

        Assert.EndsWith("requested: pods=1, used: pods=1, limited: pods=1", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pod_that_is_still_being_written_counts_after_the_controller_has_lowered_the_usage()
    {
        SetQuota("q", pods: 1);
        _store.Sync();
        await AdmitAsync(_server, "a");
        SetQuota("q", pods: 1, version: 2);

        Assert.NotNull(await WhileServersLookAgainAsync(CreateAsync(_server, "b")));
    }

    [Fact]
    public async Task A_failed_write_and_a_deletion_make_room_without_the_controller()
    {
        SetQuota("q", pods: 1);
        _store.Sync();
        var failing = await AdmitAsync(_server, "a");
        var waiting = CreateAsync(_server, "b");

        failing.Context.EndWrite();
        Assert.Null(await waiting);

        _objects.Without("", "pods", "default", "b");
        Assert.Null(await CreateAsync(_server, "c"));
        Assert.Equal(1, await UsedAsync("q"));
    }

    [Fact]
    public async Task A_request_that_is_cancelled_during_the_write_leaves_its_room_to_the_next()
    {
        SetQuota("q", pods: 1);
        using var disconnect = new CancellationTokenSource();
        var request = Request("a");
        var admission = _server.ValidateAsync(request, disconnect.Token).AsTask();
        await _store.UntilWriteAsync();

        await disconnect.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => admission);
        request.Context.EndWrite();
        _store.Sync();

        Assert.Null(await CreateAsync(_server, "b"));
    }

    [Fact]
    public async Task A_quota_that_has_just_been_deleted_refuses_nothing()
    {
        SetQuota("q", pods: 1);
        var request = CreateAsync(_server, "a");
        await _store.UntilWriteAsync();

        _objects.Without("", "resourcequotas", "default", "q");
        _store.Sync();

        Assert.Null(await request);
    }

    private void SetQuota(string name, int pods, int version = 0) => _objects.With("", "resourcequotas", $$"""
        {"metadata":{"name":"{{name}}","namespace":"default","resourceVersion":"{{version}}"},"spec":{"hard":{"pods":"{{pods}}"} } }
        """);

    private async Task<long> UsedAsync(string quota)
    {
        var found = await _objects.FindAsync(_objects.Resource("", "resourcequotas"), "default", quota, CancellationToken.None);
        return found!.As<ResourceQuota>().Status!.Used!["pods"].Value;
    }

    /// <summary>Moves the clock until the requests have ended.</summary>
    private async Task<T> WhileServersLookAgainAsync<T>(Task<T> requests, TimeSpan? step = null)
    {
        while (!requests.IsCompleted)
        {
            _time.Advance(step ?? TimeSpan.FromMilliseconds(100));
            await Task.WhenAny(requests, Task.Delay(1, CancellationToken.None));
        }

        return await requests;
    }

    /// <summary>Admits a pod and writes it. Returns the refusal, if any.</summary>
    private async Task<string?> CreateAsync(ResourceQuotaPlugin server, string name)
    {
        var request = Request(name);
        try
        {
            await server.ValidateAsync(request, CancellationToken.None).AsTask().WaitAsync(Patience, CancellationToken.None);
            _objects.With("", "pods", request.Object!.Document.ToJsonString());
            return null;
        }
        catch (StatusException e) when (e.Code == 403)
        {
            return e.Message;
        }
        finally
        {
            request.Context.EndWrite();
        }
    }

    /// <summary>Returns the request, whose pod has yet to be written.</summary>
    private async Task<AdmissionAttributes> AdmitAsync(ResourceQuotaPlugin server, string name)
    {
        var request = Request(name);
        await server.ValidateAsync(request, CancellationToken.None);
        return request;
    }

    private AdmissionAttributes Request(string name)
    {
        var context = Requests.Context(_objects, "", "pods", time: _time, writer: _store);
        context.BeginWrite();
        var pod = Requests.Json($$"""{"metadata":{"name":"{{name}}","namespace":"default","uid":"{{name}}"},"spec":{} }""");
        return new AdmissionAttributes { Context = context, Operation = AdmissionOperation.Create, Object = new ApiObject(pod) };
    }
}
