using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task A_creation_is_not_repeated_if_the_watch_does_not_show_whether_it_was_applied()
    {
        FailEveryOtherWrite();

        Assert.Equal(504, (await Assert.ThrowsAsync<StatusException>(() => CreateAsync("new"))).Code);
    }

    [Fact]
    public async Task A_creation_that_a_member_did_not_receive_needs_no_history()
    {
        var result = await CreateKeyAsync(["http://127.0.0.1:1", _app.Urls.First()], _ => throw new InvalidOperationException());

        Assert.True(result.Written);
    }

    [Fact]
    public async Task A_creation_is_given_up_after_two_failed_attempts()
    {
        FailEveryOtherWrite();
        int searches = 0;

        await Assert.ThrowsAsync<RpcException>(() => CreateKeyAsync([_app.Urls.First()], _ =>
        {
            searches++;
            return Task.FromResult(0L);
        }));

        Assert.Equal(2, searches);
    }

    [Fact]
    public async Task The_read_of_a_key_moves_on_from_a_member_that_hangs()
    {
        using var hanging = new TcpListener(IPAddress.Loopback, 0);
        hanging.Start();
        var second = TimeSpan.FromSeconds(1);
        var options = Patient([$"http://{hanging.LocalEndpoint}", _app.Urls.First()]) with { AttemptTimeout = second, ReadBudget = second };
        using var connection = new StoreConnection(options, TimeProvider.System);

        Assert.NotNull((await new StoreClient(connection, options).GetAsync($"{Cache.Folder}default/cached", 0, default)).Value);
    }

    [Fact]
    public async Task The_next_generated_name_is_admitted_and_used_in_labels()
    {
        var store = _app.Services.GetRequiredService<SilentStore>();
        var admission = new RecordingGate();
        store.OnWrite = () => store.Set($"/registry/jobs/default/{admission.Names[0]}", "{}");
        var job = new ApiObject(Requests.Json("""
            {"apiVersion":"batch/v1","kind":"Job","metadata":{"generateName":"j-"},
             "spec":{"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"a","image":"b"}]}}}}
            """));

        await _storage.Registry.CreateAsync(Requests.Context(new InMemoryObjects(), "batch", "jobs"), job, admission, default);

        Assert.Equal([job.Metadata.Name], admission.Names.Skip(1));
        Assert.Equal(job.Metadata.Name, job.Metadata.Labels["job-name"]);
        Assert.Single(job.Document["metadata"]!["managedFields"]!.AsArray());
    }

    private sealed class RecordingGate : IAdmissionGate
    {
        public List<string> Names { get; } = [];

        public ValueTask MutateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
            CancellationToken cancellationToken) => default;

        public ValueTask ValidateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
            CancellationToken cancellationToken)
        {
            Names.Add(c.Name);
            return default;
        }
    }

    /// <summary>Each attempt to create a key fails, and each write of the fence succeeds.</summary>
    private void FailEveryOtherWrite()
    {
        int writes = 0;
        _app.Services.GetRequiredService<SilentStore>().OnWrite = () =>
        {
            if (writes++ % 2 == 0) throw new RpcException(new(StatusCode.Unavailable, "etcdserver: leader changed"));
        };
    }

    private static async Task<WriteResult> CreateKeyAsync(string[] servers, Func<long, Task<long>> findAsync)
    {
        var options = Patient(servers);
        using var connection = new StoreConnection(options, TimeProvider.System);
        return await new StoreClient(connection, options).CreateAsync("/new", [1], 0, [], findAsync, CancellationToken.None);
    }
}
