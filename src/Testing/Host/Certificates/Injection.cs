using System.Text;
using System.Text.RegularExpressions;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.ApiRegistration;

namespace MiniKube.Testing.Host.Certificates;

/// <param name="Parent">The JSON pointer of the object that has the field <c>caBundle</c>.</param>
internal sealed record BundleField(string Parent, byte[]? Value, string? Url)
{
    /// <summary>A webhook that a test has redirected to a server of its own keeps that server's authority.</summary>
    public bool Lacks(string authority) => !Encoding.UTF8.GetString(Value ?? []).Contains(
        Uri.TryCreate(Url, UriKind.Absolute, out var url) && url.IsLoopback ? "BEGIN CERTIFICATE" : authority.Trim(),
        StringComparison.Ordinal);
}

/// <summary>An object whose annotations ask cert-manager's injector for an authority.</summary>
internal sealed partial record Injection(string Kind, ObjectMeta Metadata, IReadOnlyList<BundleField> Fields)
{
    private const string Reference = "[a-z0-9-]+/[a-z0-9.-]+";

    public static IReadOnlyList<(string Group, string Plural)> Resources { get; } =
    [
        ("admissionregistration.k8s.io", "mutatingwebhookconfigurations"),
        ("admissionregistration.k8s.io", "validatingwebhookconfigurations"),
        ("apiextensions.k8s.io", "customresourcedefinitions"),
        ("apiregistration.k8s.io", "apiservices"),
    ];

    /// <summary>As NAMESPACE/NAME.</summary>
    public string? Certificate => Metadata.Annotations?.GetValueOrDefault("cert-manager.io/inject-ca-from");

    /// <summary>As NAMESPACE/NAME.</summary>
    public string? Secret => Metadata.Annotations?.GetValueOrDefault("cert-manager.io/inject-ca-from-secret");

    /// <summary>False for a placeholder, which manifests keep when their option for cert-manager is off.</summary>
    public bool NamesCertificate => WholeReference().IsMatch(Certificate ?? "");

    /// <summary><see cref="NamesCertificate"/> for an object or a patch in JSON.</summary>
    public static bool NamesCertificateIn(ReadOnlySpan<byte> json) => Annotation().IsMatch(Encoding.UTF8.GetString(json));

    /// <summary>Searches the text first, because definitions are large.</summary>
    public static IEnumerable<Injection> In(ClusterView view) => Resources.SelectMany(resource => view.All(resource.Plural)
        .Where(stored => stored.Json.AsSpan().IndexOf("\"cert-manager.io/inject-ca-from"u8) >= 0)
        .Select(stored => Read(resource.Plural, stored)));

    /// <summary>The authority in PEM, or empty if there is none yet.</summary>
    public string Authority(ClusterView view)
    {
        if ((Certificate ?? Secret)?.Split('/') is not [var ns, var name]) return "";
        if (Certificate is not null)
        {
            var source = view.Certificates.FirstOrDefault(c => c.Namespace == ns && c.Metadata.Name == name);
            return source is null ? "" : KeyPair.TextOf(view.Secret(ns, source.SecretName), KeyPair.AuthorityFile);
        }

        var secret = view.Secret(ns, name);
        var isAllowed = secret?.Metadata?.Annotations?.GetValueOrDefault("cert-manager.io/allow-direct-injection") == "true";
        return isAllowed ? KeyPair.TextOf(secret, KeyPair.AuthorityFile) : "";
    }

    private static Injection Read(string plural, StoredObject stored) => plural switch
    {
        "mutatingwebhookconfigurations" => Read<MutatingWebhookConfiguration>(stored,
            all => all.Webhooks?.Select((hook, index) => OfWebhook(index, hook.ClientConfig))),
        "validatingwebhookconfigurations" => Read<ValidatingWebhookConfiguration>(stored,
            all => all.Webhooks?.Select((hook, index) => OfWebhook(index, hook.ClientConfig))),
        "apiservices" => Read<APIService>(stored, api => api.Spec is { Service: not null } spec ? [new("/spec", spec.CaBundle, null)] : []),
        _ => Read<CustomResourceDefinition>(stored, definition => definition.Spec?.Conversion?.Webhook?.ClientConfig is { } client
            ? [new("/spec/conversion/webhook/clientConfig", client.CaBundle, client.Url)]
            : []),
    };

    private static Injection Read<T>(StoredObject stored, Func<T, IEnumerable<BundleField>?> fields)
        where T : class, IKubeObject
    {
        var typed = stored.As<T>();
        return new(typeof(T).Name, typed.Metadata!, [.. fields(typed) ?? []]);
    }

    private static BundleField OfWebhook(int index, AdmissionClientConfig? client) =>
        new($"/webhooks/{index}/clientConfig", client?.CaBundle, client?.Url);

    [GeneratedRegex($"^{Reference}$")]
    private static partial Regex WholeReference();

    [GeneratedRegex($"""
        "cert-manager\.io/inject-ca-from"\s*:\s*"{Reference}"
        """)]
    private static partial Regex Annotation();
}
