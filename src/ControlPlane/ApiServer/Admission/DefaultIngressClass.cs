using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Gives the default class to ingresses that do not name one. Of several default classes, the newest is used.</summary>
public sealed class DefaultIngressClass : IMutatingAdmission
{
    public const string PluginName = "DefaultIngressClass";

    private const string IsDefaultKey = "ingressclass.kubernetes.io/is-default-class";
    private const string ClassKey = "kubernetes.io/ingress.class";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create;

    public async ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!attributes.Is("networking.k8s.io", "ingresses") || attributes.Object is not { } obj
            || obj.As<Ingress>() is not { Spec: { IngressClassName: null } spec } ingress || ingress.Annotations.ContainsKey(ClassKey))
            return;
        var objects = attributes.Context.Objects;
        var classes = await objects.FreshSnapshotAsync(objects.Resource("networking.k8s.io", "ingressclasses"), cancellationToken);
        var chosen = classes.Items.Range().Select(o => o.As<IngressClass>())
            .Where(c => c.Annotations.GetValueOrDefault(IsDefaultKey) == "true")
            .MaxBy(c => c.Metadata?.CreationTimestamp?.Value);
        if (chosen is not null) obj.Set(ingress with { Spec = spec with { IngressClassName = chosen.Name } });
    }
}
