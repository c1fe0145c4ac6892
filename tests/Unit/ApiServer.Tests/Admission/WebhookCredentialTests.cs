using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class WebhookCredentialTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-credentials-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("https://a.shop.svc", "exact")]
    [InlineData("https://a.shop.svc:8443", "port")]
    [InlineData("https://b.shop.svc:443/path", "namespace")]
    [InlineData("https://b.other.svc", "services")]
    [InlineData("https://b.shop.svc:8443", null)]
    [InlineData("https://shop.svc.example.com", null)]
    public void The_most_specific_user_is_chosen(string url, string? token)
    {
        var settings = Load("""
            users:
            - {name: "*.svc", user: {token: services}}
            - {name: "*.shop.svc", user: {token: namespace}}
            - {name: a.shop.svc, user: {token: exact}}
            - {name: "a.shop.svc:8443", user: {token: port}}
            """);

        Assert.Equal(token, settings.Validating.For(new Uri(url)).Token?.Invoke());
        Assert.Equal(new WebhookUser(), settings.Mutating.For(new Uri(url)));
    }

    [Theory]
    [InlineData("users: [{name: '*', user: {token: any}}]")]
    [InlineData("{users: [{name: u, user: {token: any}}], contexts: [{name: c, context: {user: u}}], current-context: c}")]
    public void A_user_can_be_for_all_webhooks(string kubeconfig) =>
        Assert.Equal("any", Load(kubeconfig).Validating.For(new Uri("https://example.com:1")).Token?.Invoke());

    [Theory]
    [InlineData("users: [{name: a, user: {password: secret}}]", "unknown or unsupported field \"users[0].user.password\"")]
    [InlineData("users: [{name: a, token: secret}]", "unknown or unsupported field \"users[0].token\"")]
    [InlineData("users: [{name: a}, {name: a}]", "duplicate name \"a\" in users")]
    [InlineData("clusters: [{name: a, cluster: {server: 'https://a'}}]", "clusters: must be empty")]
    [InlineData("users: [{name: 'https://a'}]", "user \"https://a\": name: must be a host")]
    [InlineData("users: [{name: a, user: {client-key-data: YQ==}}]", "user \"a\": client-certificate and client-key: must be set together")]
    [InlineData("current-context: c", "context \"c\" does not exist")]
    public void What_would_have_no_effect_is_refused(string kubeconfig, string error) =>
        Assert.Contains(error, Assert.Throws<ConfigurationException>(() => Load(kubeconfig)).Message, StringComparison.Ordinal);

    [Fact]
    public async Task A_webhook_gets_the_certificate_and_the_token()
    {
        using var authority = CertificateAuthority.Create("clients");
        authority.Issue(new CertificateSpec { CommonName = "apiserver", Usage = CertificateUsage.Client })
            .Save($"{_folder}/client.crt", $"{_folder}/client.key");
        var settings = Load("users: [{name: hook.default.svc, user: {token: t, client-certificate: client.crt, client-key: client.key}}]");
        var (objects, seen) = (new InMemoryObjects(), "");
        await using var hook = await FakeWebhook.StartAsync(objects, (http, _) =>
            Task.FromResult(seen = $"{http.Connection.ClientCertificate?.Subject}, {http.Request.Headers.Authorization}"));
        var config = ApiJson.Deserialize<WebhookClientConfig>(System.Text.Encoding.UTF8.GetBytes(hook.Client));

        await FakeWebhook.Clients(objects).With(settings.Validating).For(config)
            .PostAsync("""{"request":{}}"""u8.ToArray(), TimeSpan.FromMinutes(5), default);

        Assert.Equal("CN=apiserver, Bearer t", seen);
    }

    [Theory]
    [InlineData("127.0.0.1:1", "(with the credentials of the user \"127.0.0.1:1\")")]
    [InlineData("127.0.0.1", "(without credentials: no user matches \"127.0.0.1:1\")")]
    public async Task A_failed_call_says_which_credentials_it_had(string user, string hint)
    {
        var client = FakeWebhook.Clients(new InMemoryObjects()).With(Load($"users: [{{name: '{user}', user: {{token: t}}}}]").Validating)
            .For(new WebhookClientConfig { Url = "https://127.0.0.1:1" });

        var error = await Assert.ThrowsAsync<WebhookException>(() => client.PostAsync("{}"u8.ToArray(), TimeSpan.FromMinutes(5), default));

        Assert.EndsWith(hint, error.Message, StringComparison.Ordinal);
    }

    private AdmissionConfiguration Load(string kubeconfig)
    {
        File.WriteAllText($"{_folder}/users.conf", kubeconfig);
        File.WriteAllText($"{_folder}/admission.yaml", $"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: AdmissionConfiguration
            plugins:
            - name: ValidatingAdmissionWebhook
              configuration:
                apiVersion: apiserver.config.k8s.io/v1
                kind: WebhookAdmissionConfiguration
                kubeConfigFile: {_folder}/users.conf
            """);
        return AdmissionConfiguration.Load($"{_folder}/admission.yaml", TimeProvider.System);
    }
}
