using System.Net;
using System.Net.Sockets;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Mk.Tests;

public sealed partial class DoctorTests
{
    [Theory]
    [InlineData("Fail", "hook", 443, false, "no endpoints available for service shop/hook")]
    [InlineData("Fail", "other", 443, true, "service shop/other not found")]
    [InlineData("Fail", "hook", 80, true, "service shop/hook has no port 443")]
    [InlineData("Fail", "hook", 443, true, null)]
    [InlineData("Ignore", "hook", 443, false, null)]
    public async Task An_admission_webhook_that_fails_closed_needs_an_endpoint(string policy, string name, int port, bool isReady,
        string? reason)
    {
        var config = new AdmissionClientConfig { Service = new() { Namespace = "shop", Name = name } };
        var metadata = new ObjectMeta
        {
            Namespace = "shop",
            Name = "hook",
            Labels = new Dictionary<string, string> { [WellKnownLabels.ServiceName] = "hook" },
        };
        var webhooks = WebhookProbe.Required(
            [new() { Webhooks = [new() { Name = "m.io", FailurePolicy = policy, Rules = [new()], ClientConfig = config }] }],
            [new() { Webhooks = [new() { Name = "v.io", FailurePolicy = policy, Rules = [new()], ClientConfig = config }] }], []);
        var findings = await ProbeAsync(webhooks, [new() { Metadata = metadata, Spec = new() { Ports = [new() { Port = port }] } }],
            [new() { Metadata = metadata, Endpoints = [new() { Conditions = new() { Ready = isReady } }] }]);
        string[] failing = reason is null ? [] : ["m.io", "v.io"];
        Assert.Equal(failing.Select(n => $"the admission webhook {n} is unreachable: {reason}"), findings.Select(f => f.Title));
    }

    [Fact]
    public async Task A_conversion_webhook_is_reported_until_its_port_is_open()
    {
        using var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var webhook = new WebhookConversion { ClientConfig = new() { Url = $"https://{server.LocalEndPoint}/convert" } };
        var definition = new CustomResourceDefinition
        {
            Metadata = new ObjectMeta { Name = "widgets.example.com" },
            Spec = new() { Versions = [new(), new()], Conversion = new() { Strategy = "Webhook", Webhook = webhook } },
        };
        var webhooks = WebhookProbe.Required([], [], [definition]);

        var finding = Assert.Single(await ProbeAsync(webhooks, [], []));
        Assert.Equal(Severity.Error, finding.Severity);
        Assert.StartsWith($"the conversion webhook of widgets.example.com is unreachable: cannot connect to {server.LocalEndPoint}",
            finding.Title, StringComparison.Ordinal);

        server.Listen();
        Assert.Empty(await ProbeAsync(webhooks, [], []));
    }

    private static async Task<List<Finding>> ProbeAsync(IEnumerable<RequiredWebhook> webhooks, Service[] services, EndpointSlice[] slices)
    {
        var unreachable = await WebhookProbe.FindUnreachableAsync(webhooks, services, slices, CancellationToken.None);
        return Find(Healthy with { Api = new ApiFacts { UnreachableWebhooks = unreachable } });
    }
}
