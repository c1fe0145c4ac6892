using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task A_refusal_with_the_reason_AlreadyExists_is_not_taken_for_a_lost_race()
    {
        var refusal = new StatusException(new() { Code = 409, Reason = "AlreadyExists", Message = "denied" });
        var request = new UpdateRequest
        {
            Namespace = "default",
            Name = "new",
            MayCreate = true,
            Change = _ => new(new ApiObject(Requests.Json("""{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"new"}}"""))),
        };
        Assert.Same(refusal, await Assert.ThrowsAsync<StatusException>(
            () => _storage.Registry.UpdateAsync(Context("patch", "new", false), request, new RefusingOnce(refusal), default)));
    }

    [Fact]
    public async Task An_allocation_is_released_if_the_namespace_cannot_be_read_after_a_refused_write()
    {
        var store = _app.Services.GetRequiredService<SilentStore>();
        store.OnRead = read =>
        {
            // The simplest error that becomes a 503 without being retried.
            if (read.Key.ToStringUtf8() == "/registry/namespaces/default")
                throw new RpcException(new(StatusCode.FailedPrecondition, "no space left"));
        };
        var strategy = new Allocating();
        RequestContext context = Context(StoredObjects.ConfigMaps with { Strategy = strategy });
        context.AdmittedNamespace = new() { Metadata = new() { ResourceVersion = "100" } };
        context.ConfirmNamespace = (_, _) => Assert.Fail("the namespace cannot be read");

        var refusal = await Assert.ThrowsAsync<StatusException>(
            () => _storage.Registry.CreateAsync(context, Named("new"), NoAdmission.Instance, default));

        Assert.Equal((503, false), (refusal.Code, strategy.Written));
    }

    [Fact]
    public async Task The_resourceVersion_of_a_new_object_is_refused_after_admission()
    {
        Task<ApiObject> CreateExportedAsync(IAdmissionGate admission, bool dryRun = false) => _storage.Registry.CreateAsync(
            Context("create", "new", dryRun),
            new(Requests.Json("""{"metadata":{"name":"new","resourceVersion":"5"}}""")), admission, default);
        var refusal = new StatusException(new() { Code = 403, Message = "denied" });

        Assert.Same(refusal, await Assert.ThrowsAsync<StatusException>(() => CreateExportedAsync(new RefusingOnce(refusal))));
        Assert.Equal(500, (await Assert.ThrowsAsync<StatusException>(() => CreateExportedAsync(NoAdmission.Instance))).Code);
        Assert.Equal("5", (await CreateExportedAsync(NoAdmission.Instance, dryRun: true)).Metadata.ResourceVersion);
    }

    private sealed class Allocating : ResourceStrategy, IAllocation
    {
        public bool? Written { get; private set; }

        public override ValueTask<IAllocation?> BeginCreateAsync(RequestContext c, ApiObject obj, CancellationToken cancellationToken) =>
            new(this);

        public ValueTask FinishAsync(bool written, CancellationToken cancellationToken)
        {
            Written = written;
            return default;
        }
    }

    private sealed class RefusingOnce(StatusException refusal) : IAdmissionGate
    {
        private int _calls;

        public ValueTask MutateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
            CancellationToken cancellationToken) => _calls++ == 0 ? throw refusal : default;

        public ValueTask ValidateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
            CancellationToken cancellationToken) => default;
    }
}
