using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class EventRateLimitTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("Server", "", false)]
    [InlineData("Namespace", "a", true)]
    [InlineData("User", "a", true)]
    [InlineData("SourceAndObject", "kubeletPoda", true)]
    public async Task Events_beyond_the_burst_of_their_key_are_refused_until_time_passes(string type, string key, bool isOtherAccepted)
    {
        var plugin = Plugin($"[{{type: {type}, qps: 2, burst: 2, cacheSize: 2000}}]");
        Assert.Null(await RefusalAsync(plugin, "a"));
        Assert.Null(await RefusalAsync(plugin, "a"));

        var refusal = await RefusalAsync(plugin, "a");

        Assert.Equal((429, $"Too many requests: limit reached on type {type} for key {key}"), (refusal!.Code, refusal.Message));
        Assert.Null(refusal.RetryAfter);
        Assert.Null(await RefusalAsync(plugin, "a", resource: "configmaps"));
        Assert.Equal(isOtherAccepted, await RefusalAsync(plugin, "b") is null);
        _time.Advance(TimeSpan.FromSeconds(0.5));
        Assert.Null(await RefusalAsync(plugin, "a"));
        Assert.NotNull(await RefusalAsync(plugin, "a"));
    }

    [Theory]
    [InlineData("[]", "limits: must not be empty")]
    [InlineData("[{type: Pod, qps: 1, burst: 1}]", "limits[0].type: Unsupported value: \"Pod\"")]
    [InlineData("[{type: User, burst: 1}]", "limits[0].qps: Invalid value: 0: must be positive")]
    [InlineData("[{type: User, qps: 1}]", "limits[0].burst: Invalid value: 0: must be positive")]
    [InlineData("[{type: User, qps: 1, burst: 1, cacheSize: -1}]", "limits[0].cacheSize: Invalid value: -1: must not be negative")]
    public void An_invalid_limit_is_refused(string limits, string message) =>
        Assert.Contains(message, Assert.Throws<ConfigurationException>(() => Plugin(limits)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_plugin_runs_only_if_it_is_enabled() => Assert.Equal(
        new ServiceCollection().AddAdmission(new AdmissionOptions()).Count + 1,
        new ServiceCollection().AddAdmission(new AdmissionOptions { Enabled = ["NodeRestriction", "EventRateLimit"] }).Count);

    private static async Task<StatusException?> RefusalAsync(EventRateLimit plugin, string name, string resource = "events")
    {
        var body = $$"""{"source":{"component":"kubelet"},"involvedObject":{"kind":"Pod","name":"{{name}}"} }""";
        var write = Requests.Write(new InMemoryObjects(), resource, body, ns: name, user: Requests.User(name));
        return (StatusException?)await Record.ExceptionAsync(() => plugin.ValidateAsync(write, default).AsTask());
    }

    /// <summary>The file of k3s's hardening guide has this older version of the settings of PodSecurity.</summary>
    private EventRateLimit Plugin(string limits)
    {
        File.WriteAllText(_file, $$"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: AdmissionConfiguration
            plugins:
            - name: PodSecurity
              configuration:
                apiVersion: pod-security.admission.config.k8s.io/v1beta1
                kind: PodSecurityConfiguration
                defaults: {enforce: restricted, enforce-version: latest}
                exemptions: {usernames: [], runtimeClasses: [], namespaces: [kube-system]}
            - name: EventRateLimit
              configuration:
                apiVersion: eventratelimit.admission.k8s.io/v1alpha1
                kind: Configuration
                limits: {{limits}}
            """);
        return AdmissionServices.EventRates(AdmissionConfiguration.Load(_file, _time), _time);
    }
}
