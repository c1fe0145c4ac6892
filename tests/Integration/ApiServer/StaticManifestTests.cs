using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Store.Tests;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>Admission policies and webhooks from a <c>staticManifestsDir</c>.</summary>
public sealed class StaticManifestTests : IDisposable
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps?dryRun=All";
    private const string Bindings = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings?dryRun=All";
    private const string PolicyPlugin = "ValidatingAdmissionPolicy";

    private const string Policy = """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: names.static.k8s.io}
        spec:
          matchConstraints:
            resourceRules:
            - {apiGroups: ['*'], apiVersions: [v1], operations: [CREATE], resources: [configmaps, validatingadmissionpolicybindings]}
          validations: [{expression: "object.metadata.name != 'bad'"}]
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: all.static.k8s.io}
        spec: {policyName: names.static.k8s.io, validationActions: [Deny]}
        """;

    private readonly TemporaryFolder _folder = new();

    private string Manifest => _folder["manifests/a.yaml"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_policy_from_a_file_also_judges_bindings_and_follows_its_file()
    {
        await using var api = await StartAsync(PolicyPlugin, Policy);

        Assert.Equal(422, await CreateAsync(api, "bad"));
        Assert.Equal(201, await CreateAsync(api, "worse"));
        var binding = await api.PostAsync(Bindings, "{metadata: {name: bad}, spec: {policyName: p, validationActions: [Deny]}}");
        Assert.Contains("with binding 'all.static.k8s.io' denied", $"{binding.Body["message"]}", StringComparison.Ordinal);

        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        // A mistake keeps the last good manifests.
        await File.WriteAllTextAsync(Manifest, "kind: [");
        while (!api.Server.Errors.Any(line => line.Contains("keeping the previous", StringComparison.Ordinal)))
        {
            await Task.Delay(100, patience.Token);
            Assert.Equal(422, await CreateAsync(api, "bad"));
        }

        await File.WriteAllTextAsync(Manifest, Policy.Replace("'bad'", "'worse'", StringComparison.Ordinal));
        while (await CreateAsync(api, "bad") != 201)
            await Task.Delay(100, patience.Token);
        Assert.Equal(422, await CreateAsync(api, "worse"));
    }

    [Fact]
    public async Task A_webhook_from_a_file_is_called()
    {
        await using var api = await StartAsync("ValidatingAdmissionWebhook", $$"""
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: hooks.static.k8s.io}
            webhooks:
            - name: closed.example.com
              sideEffects: None
              admissionReviewVersions: [v1]
              clientConfig: {url: 'https://127.0.0.1:{{Ports.Take()}}'}
              rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]
              objectSelector: {matchLabels: {checked: 'yes'} }
            """);

        var answer = await api.PostAsync(ConfigMaps, "metadata: {name: a, labels: {checked: 'yes'}}");

        Assert.Contains("failed calling webhook \"closed.example.com\"", $"{answer.Body["message"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_suffix_is_reserved_for_files()
    {
        await using var api = await ServerWithStore.StartAsync();

        var answer = await api.PostAsync(Bindings, "{metadata: {name: a.static.k8s.io}, spec: {policyName: p, validationActions: [Deny]}}");

        Assert.Contains("are reserved for static manifest-based configurations", $"{answer.Body["message"]}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{name: all.static.k8s.io}", "{name: all}", "must have a name ending with \".static.k8s.io\"")]
    [InlineData("policyName: names", "policyName: other", "which does not exist in the manifest directory")]
    [InlineData("  validations:", "  paramKind: {apiVersion: v1, kind: Secret}\n  validations:", "spec.paramKind is not supported")]
    [InlineData("  validations:", "  validatoins:", "unknown field \"spec.validatoins\"")]
    [InlineData("!=", "!!", "spec.validations[0].expression")]
    [InlineData("kind: ValidatingAdmissionPolicyBinding", "kind: Pod", "expected ValidatingAdmissionPolicy or")]
    public async Task A_mistake_keeps_the_server_from_starting(string right, string wrong, string message)
    {
        await using var store = await LocalStore.StartAsync();
        var configure = Configure(PolicyPlugin, Policy.Replace(right, wrong, StringComparison.Ordinal));

        var error = await Assert.ThrowsAsync<ConfigurationException>(() => RunningApiServer.StartInProcessAsync(store.Address, configure));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    private static async Task<int> CreateAsync(ServerWithStore api, string name) =>
        (await api.PostAsync(ConfigMaps, $"metadata: {{name: {name}}}")).Code;

    private Task<ServerWithStore> StartAsync(string plugin, string manifest) => ServerWithStore.StartAsync(Configure(plugin, manifest));

    private Func<ApiServerOptions, ApiServerOptions> Configure(string plugin, string manifest)
    {
        Directory.CreateDirectory(_folder["manifests"]);
        File.WriteAllText(Manifest, manifest);
        File.WriteAllText(_folder["admission.yaml"], $"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: AdmissionConfiguration
            plugins:
            - name: {plugin}
              configuration:
                apiVersion: apiserver.config.k8s.io/v1
                kind: {(plugin == PolicyPlugin ? plugin : "WebhookAdmission")}Configuration
                staticManifestsDir: {_folder["manifests"]}
            """);
        return options => options with { Admission = new() { ConfigFile = _folder["admission.yaml"] } };
    }
}
