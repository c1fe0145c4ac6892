using System.Text;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Scheduler.Tests.Extenders;

public sealed class ExtenderConfigurationTests
{
    [Theory]
    [InlineData("{prioritizeVerb: p}", "extenders[0].weight: Invalid value: 0: must have a positive weight applied to it")]
    [InlineData("{urlPrefix: 'localhost:80', filterVerb: f}", "must be an http or https URL")]
    [InlineData("{urlPrefix: 'http://a', bindVerb: b}, {urlPrefix: 'http://b', bindVerb: b}", "only one extender can implement bind")]
    [InlineData("{managedResources: [{name: cpu}]}", "is an invalid extended resource name")]
    [InlineData("{managedResources: [{name: a/b/c}]}", "extenders[0].managedResources[0].name: Invalid value")]
    [InlineData("{managedResources: [{name: a.io/b}]}, {managedResources: [{name: a.io/b}]}", "duplicate extender managed resource name")]
    [InlineData("{httpTimeout: 30}", "invalid duration")]
    [InlineData("{tlsConfig: {caData: bm8=}}", "unable to load root certificates")]
    [InlineData("{tlsConfig: {caFile: /missing/ca.crt}}", "/missing/ca.crt")]
    [InlineData("{tlsConfig: {certData: bm8=}}", "must be given together")]
    [InlineData("{tlsConfig: {certData: bm8=, keyData: bm8=}}", "extenders[0].tlsConfig: ")]
    [InlineData("{tlsConfig: {ca: x}}", "unknown field \"extenders[0].tlsConfig.ca\"")]
    public void An_invalid_extender_is_refused(string extenders, string message) =>
        Assert.Contains(message, Assert.Throws<ConfigurationException>(() => FakeExtender.Read(extenders)).Message);

    [Theory]
    [InlineData("tlsConfig: {CLIENT, TRUST, serverName: extender.test}", true)]
    [InlineData("tlsConfig: {CLIENT, insecure: true}", true)]
    [InlineData("tlsConfig: {CLIENT}, enableHTTPS: true", true)]
    [InlineData("tlsConfig: {CLIENT, TRUST}, enableHTTPS: true", false)]
    [InlineData("tlsConfig: {CLIENT, serverName: extender.test}", false)]
    [InlineData("tlsConfig: {TRUST, serverName: extender.test}", false)]
    public async Task Both_sides_are_verified_as_configured(string settings, bool connects)
    {
        using var ca = CertificateAuthority.Create("extenders");
        using var serving = ca.Issue(new() { CommonName = "e", DnsNames = ["extender.test"], Usage = CertificateUsage.Server }).ToX509();
        var client = ca.Issue(new() { CommonName = "scheduler" });
        await using var server = await FakeExtender.StartAsync(l =>
            l.UseTls(() => serving, () => [ca.Certificate], ClientCertificates.Required));
        settings = settings.Replace("TRUST", $"caData: {Data(ca.Certificate.ExportCertificatePem())}")
            .Replace("CLIENT", $"certData: {Data(client.CertificatePem)}, keyData: {Data(client.PrivateKeyPem)}");
        var url = server.Url.Replace("http", "https");
        using var world = new World(FakeExtender.Read($"{{urlPrefix: '{url}', filterVerb: f, httpTimeout: 1m, {settings}}}"));
        await world.Nodes(Make.Node("a")).ScheduleAsync(Make.Pod("p"));
        Assert.Equal(connects, server.Requests.ContainsKey("f"));

        static string Data(string pem) => Convert.ToBase64String(Encoding.UTF8.GetBytes(pem));
    }
}
