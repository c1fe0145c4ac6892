using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.PodSecurity;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Machinery.Hosting.Options;
using static MiniKube.ApiServer.Tests.Fakes.Requests;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class PodSecurityTests
{
    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "namespaces", """{"metadata":{"name":"open"}}""")
        .With("", "namespaces", """{"metadata":{"name":"base","labels":{"pod-security.kubernetes.io/enforce":"baseline"}}}""")
        .With("", "namespaces",
            """{"metadata":{"name":"advised","labels":{"pod-security.kubernetes.io/warn":"baseline","pod-security.kubernetes.io/warn-version":"v1.30"}}}""")
        .With("", "namespaces", """{"metadata":{"name":"odd","labels":{"pod-security.kubernetes.io/enforce":"strict"}}}""");

    public static TheoryData<string> Checks =>
        [.. File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Admission/testdata/pod-security.txt")).Split("\n=== ").Skip(1)];

    /// <summary>
    /// Blocks of the data file: a title with the level, a pod's spec or the whole pod in YAML, and what is said against it.
    /// </summary>
    [Theory]
    [MemberData(nameof(Checks))]
    public void Each_check_says_what_is_wrong(string block)
    {
        string[] parts = block.Split('\n', 2);
        string[] level = parts[0].Split(' ')[0].Split(':');
        string[] scenario = parts[1].Split("=>\n");
        Assert.True(SecurityPolicy.TryLevel(level[0], out SecurityLevel parsed) & SecurityPolicy.TryVersion(level[1], out int minor));
        var document = YamlDocuments.Parse(scenario[0])[0].AsObject();
        Pod pod = ApiJson.FromDocument<Pod>(document.ContainsKey("spec") ? document : new JsonObject { ["spec"] = document });
        Assert.Equal(scenario[1].Trim(),
            string.Join('\n', SecurityChecks.Evaluate(new LevelVersion(parsed, minor), SecuredPod.Of(pod.Metadata, pod.Spec))));
    }

    [Theory]
    [InlineData("open", null)]
    [InlineData("base",
        "pods \"p\" is forbidden: violates PodSecurity \"baseline:latest\": privileged (container \"a\" must not set securityContext.privileged=true)")]
    [InlineData("odd", "violates PodSecurity \"restricted:latest\": privileged (")]
    public async Task A_pod_is_held_to_the_level_of_its_namespace(string ns, string? refusal) =>
        await CheckAsync(Pod(ns, "{\"name\":\"a\",\"securityContext\":{\"privileged\":true}}"), refusal);

    [Fact]
    public async Task Workloads_are_let_in_with_a_warning()
    {
        const string Template =
            """{"metadata":{"name":"d"},"spec":{"template":{"spec":{"hostNetwork":true,"containers":[{"name":"a"}]}}}}""";
        AdmissionAttributes enforced = Write(_objects, "deployments", Template, "apps", ns: "base");
        await CheckAsync(enforced, null);
        Assert.Equal(["would violate PodSecurity \"baseline:latest\": host namespaces (hostNetwork=true)"], enforced.Context.Warnings);
        AdmissionAttributes advised = Write(_objects, "deployments", Template, "apps", ns: "advised");
        await CheckAsync(advised, null);
        Assert.Equal(["would violate PodSecurity \"baseline:v1.30\": host namespaces (hostNetwork=true)"], advised.Context.Warnings);
    }

    [Fact]
    public async Task An_update_counts_only_if_it_changes_what_runs()
    {
        const string Old =
            """{"metadata":{"name":"p"},"spec":{"containers":[{"name":"a","image":"x:1","securityContext":{"privileged":true}}]}}""";
        await CheckAsync(Update(Old.Replace("\"p\"}", "\"p\",\"labels\":{\"a\":\"b\"}}", StringComparison.Ordinal)), null);
        await CheckAsync(Update(Old.Replace("x:1", "x:2", StringComparison.Ordinal)), "violates PodSecurity");
        await CheckAsync(
            Update("""{"metadata":{"name":"p"},"spec":{"containers":[{"name":"a","image":"x:1"}],"ephemeralContainers":[{"name":"d","securityContext":{"privileged":true}}]}}""",
                "ephemeralcontainers"), "container \"d\"");

        AdmissionAttributes Update(string now, string subresource = "") =>
            Write(_objects, "pods", now, old: Old, operation: AdmissionOperation.Update, ns: "base", name: "p", subresource: subresource);
    }

    [Fact]
    public async Task A_label_must_name_a_level()
    {
        AdmissionAttributes typo =
            Namespace("""{"pod-security.kubernetes.io/enforce":"strict","pod-security.kubernetes.io/audit-version":"1.30"}""");
        await CheckAsync(typo,
            "metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: \"strict\": must be one of privileged, baseline, restricted");
        await CheckAsync(
            Namespace("""{"pod-security.kubernetes.io/enforce":"strict","other":"x"}""",
                """{"pod-security.kubernetes.io/enforce":"strict"}"""), null);
    }

    [Fact]
    public async Task Who_makes_a_namespace_stricter_hears_of_the_pods_that_no_longer_fit()
    {
        foreach (string name in new[] { "c", "a", "b" })
            _objects.With("", "pods",
                $$$"""{"metadata":{"name":"{{{name}}}","namespace":"open"},"spec":{"hostNetwork":true,"containers":[{"name":"x"}]}}""");
        AdmissionAttributes stricter = Namespace("""{"pod-security.kubernetes.io/enforce":"baseline"}""", "{}");
        await CheckAsync(stricter, null);
        Assert.Equal(["existing pods in namespace \"open\" violate the new PodSecurity enforce level \"baseline:latest\"",
            "a (and 2 other pods): host namespaces"], stricter.Context.Warnings);
        AdmissionAttributes laxer = Namespace("""{"pod-security.kubernetes.io/enforce":"baseline"}""",
            """{"pod-security.kubernetes.io/enforce":"restricted"}""");
        await CheckAsync(laxer, null);
        Assert.Empty(laxer.Context.Warnings);
    }

    [Fact]
    public async Task Defaults_and_exemptions_come_from_a_file()
    {
        string file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, """
                apiVersion: apiserver.config.k8s.io/v1
                kind: AdmissionConfiguration
                plugins:
                - name: PodSecurity
                  configuration:
                    apiVersion: pod-security.admission.config.k8s.io/v1
                    kind: PodSecurityConfiguration
                    defaults: {enforce: baseline, enforce-version: v1.36}
                    exemptions: {usernames: [admin], namespaces: [base], runtimeClasses: }
                """);
            PodSecurityConfiguration settings = AdmissionConfiguration.Load(file, TimeProvider.System).PodSecurity;
            const string Privileged = "{\"name\":\"a\",\"securityContext\":{\"privileged\":true}}";
            await CheckAsync(Pod("open", Privileged), "violates PodSecurity \"baseline:v1.36\"", settings);
            await CheckAsync(Pod("open", Privileged, User("admin")), null, settings);
            await CheckAsync(Pod("base", Privileged), null, settings);
            await File.WriteAllTextAsync(file,
                "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins: [{name: ImagePolicyWebhook}]");
            Assert.Contains("plugin \"ImagePolicyWebhook\" is unknown or takes no configuration",
                Assert.Throws<ConfigurationException>(() => AdmissionConfiguration.Load(file, TimeProvider.System)).Message,
                StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public async Task Violations_are_audited()
    {
        var write = Pod("open", """{"name":"c","securityContext":{"privileged":true}}""");
        await CheckAsync(write, null, new PodSecurityConfiguration { Defaults = new PodSecurityDefaults { Audit = "baseline" } });
        var annotations = write.Context.Audit!.Annotations;
        Assert.Equal("privileged:latest", annotations["pod-security.kubernetes.io/enforce-policy"]);
        Assert.StartsWith("would violate PodSecurity \"baseline:latest\": privileged",
            annotations["pod-security.kubernetes.io/audit-violations"],
            StringComparison.Ordinal);
    }

    private AdmissionAttributes Pod(string ns, string container, UserInfo? user = null) =>
        Write(_objects, "pods", $$$"""{"metadata":{"name":"p"},"spec":{"containers":[{{{container}}}]}}""", ns: ns, name: "p", user: user);

    private AdmissionAttributes Namespace(string labels, string? old = null) => Write(
        _objects, "namespaces", $$$"""{"metadata":{"name":"open","labels":{{{labels}}}}}""", ns: "", name: "open",
        old: old is null ? null : $$$"""{"metadata":{"name":"open","labels":{{{old}}}}}""",
        operation: old is null ? AdmissionOperation.Create : AdmissionOperation.Update);

    private static async Task CheckAsync(AdmissionAttributes attributes, string? refusal, PodSecurityConfiguration? settings = null)
    {
        var plugin = new PodSecurityPlugin(settings ?? new PodSecurityConfiguration(), TimeProvider.System, NullLogger.Instance);
        Exception? error = await Record.ExceptionAsync(() => plugin.ValidateAsync(attributes, default).AsTask());
        if (refusal is null) Assert.Null(error);
        else Assert.Contains(refusal, Assert.IsType<StatusException>(error).Message, StringComparison.Ordinal);
    }
}
