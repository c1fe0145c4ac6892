using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Certificates;

public sealed class CertManagerTests(BareCluster shared) : IClassFixture<BareCluster>
{
    private const string Injected = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: widgets.example.com, annotations: {cert-manager.io/inject-ca-from: default/hook}}
        spec:
          group: example.com
          scope: Namespaced
          names: {kind: Widget, plural: widgets}
          versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
          conversion:
            strategy: Webhook
            webhook: {conversionReviewVersions: [v1], clientConfig: {caBundle: Cg==, service: {name: hook, namespace: default}}}
        ---
        apiVersion: apiregistration.k8s.io/v1
        kind: APIService
        metadata: {name: v1.other.example.com, annotations: {cert-manager.io/inject-ca-from: default/hook}}
        spec: {group: other.example.com, version: v1, groupPriorityMinimum: 1, versionPriority: 1, service: {name: a, namespace: default}}

        """;

    private static readonly string SelfSigned = Manifest("ClusterIssuer", "self", "selfSigned: {}");

    private TestCluster Cluster => shared.Cluster;

    [Fact]
    public async Task A_chain_is_issued_in_any_order()
    {
        await Cluster.ApplyAsync(Certificate("leaf", "dnsNames: [leaf.svc]", "name: middle")
            + Manifest("Issuer", "middle", "ca: {secretName: middle}")
            + Certificate("middle", "commonName: middle, isCA: true", "name: root")
            + Manifest("Issuer", "root", "ca: {secretName: root}") + Certificate("root", "commonName: root, isCA: true") + SelfSigned);

        using var chain = new X509Chain();
        (chain.ChainPolicy.TrustMode, chain.ChainPolicy.RevocationMode) = (X509ChainTrustMode.CustomRootTrust, X509RevocationMode.NoCheck);
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(Decode(await FileAsync("leaf", "ca.crt")));
        chain.ChainPolicy.ExtraStore.ImportFromPem(Decode(await FileAsync("leaf", "tls.crt")));
        Assert.Equal(["", "CN=middle"], chain.ChainPolicy.ExtraStore.Select(certificate => certificate.Subject));
        Assert.True(chain.Build(chain.ChainPolicy.ExtraStore[0]));
        Assert.Equal(await FileAsync("root", "tls.crt"), await FileAsync("leaf", "ca.crt"));
        await Cluster.WaitForAsync("certificate/leaf", "Ready");
        await Cluster.WaitForAsync("issuer/middle", "Ready");
    }

    [Fact]
    public async Task The_authority_is_injected_and_follows_the_Secret()
    {
        await Cluster.ApplyAsync(Injected + Webhook("Mutating", "inject-ca-from: default/hook")
            + Webhook("Validating", "inject-ca-from-secret: default/hook") + Certificate("hook") + SelfSigned);
        var first = await FileAsync("hook", "ca.crt");
        Assert.Equal([first, "Cg==", first, first], await BundlesAsync());
        await Cluster.WaitForAsync("crd/widgets.example.com", "Established");

        await Cluster.PatchAsync("certificate/hook",
            """{"spec": {"secretTemplate": {"annotations": {"cert-manager.io/allow-direct-injection": "true"}}}}""");
        Assert.Equal([first, first, first, first], await BundlesAsync());

        await Cluster.PatchAsync("certificate/hook", """{"spec": {"dnsNames": ["other"]}}""");
        var second = await FileAsync("hook", "ca.crt");
        Assert.NotEqual(first, second);
        Assert.Equal([second, second, second, second], await BundlesAsync());
    }

    [Fact]
    public async Task A_Secret_that_another_client_deletes_is_issued_again()
    {
        await Cluster.ApplyAsync(Certificate("deleted") + SelfSigned);
        var first = await FileAsync("deleted", "tls.crt");

        await Cluster.Api.SendAsync(HttpMethod.Delete, "/api/v1/namespaces/default/secrets/deleted", null, CancellationToken.None);

        await Cluster.WaitForAsync("secret/deleted", secret => $"{secret["data"]!["tls.crt"]}" != first);
    }

    [Theory]
    [InlineData("keystores", "commonName: a, keystores: {}", "does not support spec.keystores")]
    [InlineData("algorithm", "commonName: a, privateKey: {algorithm: Ed25519}", "spec.privateKey.algorithm \"Ed25519\"")]
    [InlineData("duration", "commonName: a, duration: 90d", "spec.duration: \"90d\"")]
    [InlineData("address", "ipAddresses: [nowhere]", "spec.ipAddresses: \"nowhere\"")]
    [InlineData("type", "commonName: [a]", "spec.commonName has the wrong type")]
    [InlineData("nameless", "isCA: true", "at least one of commonName")]
    [InlineData("acme", "commonName: a", "Issuer \"acme\" is not ready: MiniKube's stand-in for cert-manager does not support spec.acme")]
    public async Task A_condition_names_what_is_wrong(string name, string fields, string message)
    {
        await Cluster.ApplyAsync(Manifest("Issuer", "acme", "acme: {}") + Certificate(name, fields, "name: acme"));

        var refused = await Cluster.WaitForAsync($"certificate/{name}", "Ready=False");
        Assert.Contains(message, $"{refused["status"]!["conditions"]![0]!["message"]}", StringComparison.Ordinal);
        Assert.Null(await Cluster.FindAsync($"secret/{name}"));
    }

    [Fact]
    public async Task Two_Certificates_do_not_compete_for_a_Secret()
    {
        await Cluster.ApplyAsync(SelfSigned + Certificate("one")
            + Manifest("Certificate", "two", "secretName: one, commonName: two, issuerRef: {name: self, kind: ClusterIssuer}"));

        await Cluster.WaitForAsync("certificate/two", "Ready=False");
        await Cluster.WaitForAsync("certificate/one", "Ready");
    }

    [Fact]
    public async Task A_status_that_a_test_has_written_stays()
    {
        await Cluster.ApplyAsync(SelfSigned + Certificate("taken"));

        await Cluster.PatchAsync("certificate/taken", """{"status": {"conditions": [{"type": "Mine"}]}}""", subresource: "status");

        Assert.Equal("Mine", $"{(await Cluster.GetAsync("certificate/taken"))["status"]!["conditions"]![0]!["type"]}");
    }

    [Fact]
    public async Task A_copy_repeats_it_and_a_redirected_webhook_keeps_its_authority()
    {
        await using var cluster = await Clusters.StartBareAsync();
        await cluster.RedirectWebhooksAsync();
        var applied = await cluster.ApplyAsync(SelfSigned + Certificate("hook") + Webhook("Mutating", "inject-ca-from: default/hook"));

        await using var copy = await cluster.CopyAsync(CancellationToken.None);

        Assert.NotNull(await copy.FindAsync("secret/hook"));
        Assert.Equal($"{applied[^1]["webhooks"]![1]!["clientConfig"]!["caBundle"]}", await BundleAsync(copy, "mutating"));
    }

    [Fact]
    public async Task With_definitions_of_the_test_it_is_off_until_a_local_program_needs_it()
    {
        await using var cluster = await Clusters.StartBareAsync();

        await cluster.ApplyAsync(Definition("Certificate", "certificates", "Namespaced")
            + Definition("ClusterIssuer", "clusterissuers", "Cluster") + SelfSigned + Certificate("mine") + """
            ---
            apiVersion: v1
            kind: ServiceAccount
            metadata: {name: default}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: operator}
            spec:
              selector: {matchLabels: {app: a}}
              template:
                metadata: {labels: {app: a}}
                spec:
                  containers: [{name: c, image: none, volumeMounts: [{name: tls, mountPath: /tls}]}]
                  volumes: [{name: tls, secret: {secretName: mine}}]
            """);
        Assert.Null((await cluster.GetAsync("certificate/mine"))["status"]);

        using var limit = new CancellationTokenSource(Clusters.Bare.WaitTimeout);
        await using var session = await PodSession.OpenAsync(cluster.Api, new(null, null, null, "operator", null), _ => { }, limit.Token);

        Assert.NotNull(await cluster.FindAsync("secret/mine"));
        Assert.Equal(2, (await cluster.ListAsync("crds")).Count);
    }

    private static string Definition(string kind, string plural, string scope) => $$"""
        ---
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: {{plural}}.cert-manager.io}
        spec:
          group: cert-manager.io
          scope: {{scope}}
          names: {kind: {{kind}}, plural: {{plural}} }
          versions:
          - name: v1
            served: true
            storage: true
            subresources: {status: {} }
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true} }

        """;

    private static string Manifest(string kind, string name, string spec) =>
        $"---\napiVersion: cert-manager.io/v1\nkind: {kind}\nmetadata: {{name: {name}}}\nspec: {{{spec}}}\n";

    private static string Certificate(string name, string fields = "dnsNames: [a]", string issuer = "name: self, kind: ClusterIssuer") =>
        Manifest("Certificate", name, $"secretName: {name}, issuerRef: {{{issuer}}}, {fields}");

    private static string Webhook(string type, string annotation) => $$$"""
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: {{{type}}}WebhookConfiguration
        metadata: {name: hook, annotations: {cert-manager.io/{{{annotation}}} }}
        webhooks:
        - {name: a.example.com, admissionReviewVersions: [v1], sideEffects: None, clientConfig: {service: {name: a, namespace: default}} }
        - name: b.example.com
          admissionReviewVersions: [v1]
          sideEffects: None
          clientConfig: {caBundle: Cg==, service: {name: hook, namespace: default}}

        """;

    private static string Decode(string base64) => Encoding.ASCII.GetString(Convert.FromBase64String(base64));

    private static async Task<string> BundleAsync(TestCluster cluster, string type) =>
        $"{(await cluster.GetAsync($"{type}webhookconfiguration/hook"))["webhooks"]![1]!["clientConfig"]!["caBundle"]}";

    private async Task<string> FileAsync(string secret, string file) => $"{(await Cluster.GetAsync($"secret/{secret}"))["data"]![file]}";

    private async Task<List<string>> BundlesAsync() =>
    [
        await BundleAsync(Cluster, "mutating"), await BundleAsync(Cluster, "validating"),
        $"{(await Cluster.GetAsync("crd/widgets.example.com"))["spec"]!["conversion"]!["webhook"]!["clientConfig"]!["caBundle"]}",
        $"{(await Cluster.GetAsync("apiservice/v1.other.example.com"))["spec"]!["caBundle"]}",
    ];
}
