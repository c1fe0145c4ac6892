using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage.Registry;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task A_refusal_with_the_reason_AlreadyExists_is_not_taken_for_a_lost_race()
    {
        var refusal = new StatusException(new Status { Code = 409, Reason = "AlreadyExists", Message = "denied" });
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

    private sealed class RefusingOnce(StatusException refusal) : IAdmissionGate
    {
        private int _calls;

        public ValueTask MutateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
            CancellationToken cancellationToken) => _calls++ == 0 ? throw refusal : default;

        public ValueTask ValidateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
            CancellationToken cancellationToken) => default;
    }
}
