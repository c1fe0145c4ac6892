using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Protections.Admission;

/// <summary>Every node sends the traffic for an external IP of a Service to the Service's pods, even if another Service, a pod or the API
/// server itself has that address. Adding one therefore requires permission to update the status of Services, which also contains the
/// addresses of load balancers. The roles for namespaces do not include it.</summary>
public sealed class ServiceExternalIPs(IAuthorizer authorizer) : IValidatingAdmission
{
    public const string PluginName = "ServiceExternalIPs";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public async ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (!a.Is("", "services") || !Addresses(a.Object).Except(Addresses(a.OldObject)).Any()) return;
        var status = new AuthorizationAttributes
        {
            User = a.User,
            Verb = "update",
            IsResourceRequest = true,
            Version = a.Resource.Version,
            Resource = a.Resource.Resource,
            Subresource = "status",
            Namespace = a.Namespace,
            Name = a.ObjectName,
        };
        if (!(await authorizer.AuthorizeAsync(status, cancellationToken)).IsAllowed)
            throw a.Forbidden("adding an address to spec.externalIPs requires permission to update services/status");
    }

    private static IReadOnlyList<string> Addresses(ApiObject? service) => service?.As<Service>().Spec?.ExternalIPs ?? [];
}
