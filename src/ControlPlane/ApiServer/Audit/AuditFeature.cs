using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Audit;

public static class AuditFeature
{
    extension(RequestContext c)
    {
        /// <summary>Null unless the request is audited.</summary>
        public AuditedRequest? Audit => c.Features.Get<AuditedRequest>();
    }
}
