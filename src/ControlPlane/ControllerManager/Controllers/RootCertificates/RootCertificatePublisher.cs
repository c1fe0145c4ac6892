using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.RootCertificates;

/// <summary>
/// Publishes the cluster's CA certificate to every namespace as ConfigMap <c>kube-root-ca.crt</c>, from which pods mount it beside their
/// token.
/// </summary>
public sealed class RootCertificatePublisher : KeyedController
{
    private const string Name = "root-ca-certificate-publisher-controller";
    private const string ConfigMapName = "kube-root-ca.crt";
    private const string DataKey = "ca.crt";
    private const string Description =
        "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.";
    private readonly ILister<Namespace> _namespaces;
    private readonly ILister<ConfigMap> _maps;
    private readonly string _certificate;

    public RootCertificatePublisher(ControllerContext context, string certificate)
        : base(context, Name)
    {
        _certificate = certificate;
        var namespaces = Watch<Namespace>();
        var maps = Watch(context.Informers.For<ConfigMap>(fieldSelector: "metadata.name=" + ConfigMapName));
        (_namespaces, _maps) = (namespaces.Lister, maps.Lister);
        EnqueueOnChange(namespaces);
        maps.AddHandler(m => Queue.Add(m.Namespace), (_, m) => Queue.Add(m.Namespace), m => Queue.Add(m.Namespace));
    }

    /// <summary>Without a file, it publishes the authority of the kubeconfig. If that has none, the ConfigMaps are created with an empty
    /// value, because pods do not start without them. Unlike Kubernetes, an empty value does not replace another.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static RootCertificatePublisher Create(ControllerContext context, string certificateFile) =>
        new(context, ReadAuthority(context, certificateFile));

    internal static string ReadAuthority(ControllerContext context, string certificateFile) =>
        certificateFile.Length > 0 ? File.ReadAllText(certificateFile) : context.ClientFor(Name).Config.CertificateAuthority?.Read() ?? "";

    protected override string NamespaceOf(string key) => key;

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_namespaces.Get(key) is not { IsBeingDeleted: false } ns || ns.Status?.Phase == "Terminating") return;
        var client = Client.Resource<ConfigMap>();
        var data = new Dictionary<string, string> { [DataKey] = _certificate };
        try
        {
            if (_maps.Get(key, ConfigMapName) is not { } known)
            {
                var annotations = new Dictionary<string, string> { ["kubernetes.io/description"] = Description };
                await client.CreateAsync(
                    new ConfigMap
                    {
                        ApiVersion = "v1",
                        Kind = "ConfigMap",
                        Metadata = new ObjectMeta { Name = ConfigMapName, Namespace = key, Annotations = annotations },
                        Data = data,
                    }, cancellationToken);
            }
            else if (_certificate.Length > 0 && (known.Data?.Count != 1 || known.Data.GetValueOrDefault(DataKey) != _certificate))
            {
                await client.UpdateAsync(known with { Data = data, BinaryData = null }, cancellationToken);
            }
        }
        catch (StatusException e) when (e.IsAlreadyExists || e.IsNotFound || e.IsNamespaceTerminating)
        {
            // It exists already, or the namespace is being deleted.
        }
    }
}
