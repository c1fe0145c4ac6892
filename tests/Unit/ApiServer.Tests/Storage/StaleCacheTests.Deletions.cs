using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Storage;

/// <summary>A pod is marked and removed in two writes, and each can fail or be overtaken.</summary>
public sealed partial class StaleCacheTests
{
    private const string PodKey = "/registry/pods/default/p";
    private const string PodMark = """ "deletionTimestamp":"2026-01-01T00:00:00Z","deletionGracePeriodSeconds":0 """;

    [Theory]
    [InlineData("etcdserver: mvcc: database space exceeded")]
    [InlineData("etcdserver: request is too large")]
    public async Task A_pod_is_removed_although_its_mark_cannot_be_stored(string error)
    {
        StorePod(beforeWrite: 1, _ => throw new RpcException(new(StatusCode.ResourceExhausted, error)));

        Assert.True((await DeletePodAsync()).Gone);
        Assert.Null(await StoredPodAsync());
    }

    [Theory]
    [InlineData(null, true, null)]
    [InlineData($"\"uid\":\"a\",{PodMark}", true, null)]
    [InlineData($"\"uid\":\"a\",{PodMark},\"finalizers\":[\"orphan\"]", false, "a")]
    [InlineData("\"uid\":\"b\"", true, "b")]
    public async Task A_delete_succeeds_if_another_client_changes_the_marked_pod(string? metadata, bool isGone, string? left)
    {
        StorePod(beforeWrite: 2, store => store.Set(PodKey, metadata is null ? null : PodWith(metadata)));

        DeleteResult result = await DeletePodAsync();

        Assert.Equal((isGone, "a", true), (result.Gone, result.Object.Metadata.Uid, result.Object.Metadata.IsBeingDeleted));
        Assert.Equal(left, (await StoredPodAsync())?.Metadata.Uid);
    }

    [Fact]
    public async Task A_marked_pod_is_removed_without_its_client()
    {
        using var client = new CancellationTokenSource();
        StorePod(beforeWrite: 1, _ => client.Cancel());

        await DeletePodAsync(client.Token);

        Assert.Null(await StoredPodAsync());
    }

    [Fact]
    public async Task A_pod_that_stays_marked_gets_504_and_is_removed_by_the_next_delete()
    {
        StorePod(beforeWrite: 2, _ => throw new RpcException(new(StatusCode.ResourceExhausted, "no space left")));

        Assert.Equal(504, (await Assert.ThrowsAsync<StatusException>(() => DeletePodAsync())).Code);
        Assert.True((await StoredPodAsync())!.Metadata.IsBeingDeleted);
        Assert.True((await DeletePodAsync()).Gone);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task Only_protections_admit_a_delete_that_changes_nothing(bool isStrict, int calls)
    {
        var store = _app.Services.GetRequiredService<SilentStore>();
        store.Set(PodKey, PodWith(""" "deletionTimestamp":"2026-01-01T00:00:00Z","deletionGracePeriodSeconds":30 """));
        var admission = new RecordingGate();
        var context = Requests.Context(new InMemoryObjects(), "", "pods", "delete", name: "p", isStrict: isStrict);

        Assert.False((await _storage.Registry.DeleteAsync(context, "default", "p", new(), admission, default)).Gone);
        Assert.Equal(calls, admission.Names.Count);
    }

    private static string PodWith(string metadata) =>
        $$"""{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"default","name":"p",{{metadata}} } }""";

    private void StorePod(int beforeWrite, Action<SilentStore> interfere)
    {
        var store = _app.Services.GetRequiredService<SilentStore>();
        store.Set(PodKey, PodWith("\"uid\":\"a\""));
        store.OnWrite = () =>
        {
            if (--beforeWrite == 0) interfere(store);
        };
    }

    private Task<ApiObject?> StoredPodAsync() => _storage.Registry.GetAsync(PodResource.Descriptor, "default", "p", default);

    private Task<DeleteResult> DeletePodAsync(CancellationToken cancellationToken = default) => _storage.Registry.DeleteAsync(
        Requests.Context(new InMemoryObjects(), "", "pods", "delete", name: "p"), "default", "p", new(), NoAdmission.Instance,
        cancellationToken);
}
