using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Images.Credentials;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
using MiniKube.Store.Tests;
using static MiniKube.Integration.Tests.Node.ScriptedRegistry;

namespace MiniKube.Integration.Tests.Node;

/// <summary>A mirror with a private CA and a login, in front of a registry with another login.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
public sealed class MirrorTests : IAsyncLifetime, IReferencedObjects, IEventRecorder
{
    private readonly CriNode _node = new();
    private readonly TemporaryFolder _folder = new();
    private readonly CertificateAuthority _authority = CertificateAuthority.Create("mirror-ca");
    private ScriptedRegistry _mirror = null!;
    private ScriptedRegistry _registry = null!;

    private string Image => $"{_registry.Address}/private:1";

    public async ValueTask InitializeAsync()
    {
        var server = new CertificateSpec { CommonName = "mirror", IpAddresses = [IPAddress.Loopback], Usage = CertificateUsage.Server };
        _mirror = await StartAsync(_authority.Issue(server).ToX509());
        _registry = await StartAsync();
        await _node.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _mirror.DisposeAsync();
        await _registry.DisposeAsync();
        _authority.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_mirror_needs_its_CA_and_its_login()
    {
        _mirror.Publish("private", [NewLayer()]);
        LogIn((_mirror, "mirror"));
        WriteHosts(hasCa: false);
        await Assert.ThrowsAsync<StartException>(() => PullAsync());

        WriteHosts(hasCa: true);
        LogIn();
        await Assert.ThrowsAsync<StartException>(() => PullAsync());
        Assert.Empty(UsersOf(_mirror));

        LogIn((_mirror, "mirror"));
        await PullAsync();
        Assert.Equal(["mirror"], UsersOf(_mirror));
        Assert.Empty(UsersOf(_registry));
    }

    [Theory]
    [InlineData("node")]
    [InlineData("pod")]
    public async Task Each_password_goes_only_to_its_own_server(string user)
    {
        _registry.Publish("private", [NewLayer()]);
        WriteHosts(hasCa: true);
        LogIn((_mirror, "mirror"), (_registry, "node"));

        await PullAsync(hasPullSecret: user is "pod");

        Assert.Equal(["mirror"], UsersOf(_mirror));
        Assert.Equal([user], UsersOf(_registry));
    }

    [Fact]
    public async Task A_verified_pull_sends_the_login_of_a_mirror_only_to_the_mirror()
    {
        WriteHosts(hasCa: true);
        var hosts = RegistryHost.For(_registry.Address, _node.Registries);
        var login = new Runtime.V1.AuthConfig { Username = "mirror", ServerAddress = hosts[0].ServerAddress };
        using var repository = new Repository(hosts, ImageName.Parse(Image)!, login, "owner");

        await Assert.ThrowsAsync<AggregateException>(() => repository.ResolveAsync(CancellationToken.None));

        Assert.Equal(["mirror"], UsersOf(_mirror));
        Assert.Empty(UsersOf(_registry));
    }

    Task<ConfigMap?> IReferencedObjects.ConfigMapAsync(Pod pod, string name, CancellationToken cancellationToken) =>
        Task.FromResult<ConfigMap?>(null);

    Task<Secret?> IReferencedObjects.SecretAsync(Pod pod, string name, CancellationToken cancellationToken)
    {
        var data = new Dictionary<string, byte[]>(StringComparer.Ordinal) { [".dockerconfigjson"] = Config((_registry, "pod")) };
        return Task.FromResult<Secret?>(new() { Data = data });
    }

    void IEventRecorder.Event(IKubeObject about, string type, string reason, string message)
    {
        // The tests look at the requests of the servers instead.
    }

    private static IEnumerable<string> UsersOf(ScriptedRegistry server) => server.Authorizations.Distinct(StringComparer.Ordinal)
        .Select(header => Encoding.UTF8.GetString(Convert.FromBase64String(header["Basic ".Length..])).Split(':')[0]);

    private static byte[] Config(params (ScriptedRegistry Server, string User)[] logins) => JsonSerializer.SerializeToUtf8Bytes(new
    {
        auths = logins.ToDictionary(l => l.Server.Address, l => new { username = l.User, password = "pw" }, StringComparer.Ordinal),
    });

    private void LogIn(params (ScriptedRegistry Server, string User)[] logins) =>
        File.WriteAllBytes(_folder["config.json"], Config(logins));

    private void WriteHosts(bool hasCa)
    {
        var folder = Directory.CreateDirectory(_folder[$"certs.d/{_mirror.Address}"]).FullName;
        if (hasCa)
            File.WriteAllText($"{folder}/ca.crt", _authority.Certificate.ExportCertificatePem());
        RegistryMirror.Write(_node.Registries, [new(_registry.Address, new Uri($"https://{_mirror.Address}"))], _folder["certs.d"]);
    }

    private Task<PresentImage> PullAsync(bool hasPullSecret = false)
    {
        var time = TimeProvider.System;
        var backOff = new BackOff(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(5), time);
        var puller = new ImagePuller(_node.Runtime, this, backOff, this, time, slots: null, _node.Access, _node.Pulls)
        {
            Keyrings = [new DockerConfigFiles([_folder["config.json"]], NullLogger.Instance)],
            HostsOf = registry => RegistryHost.For(registry, _node.Registries),
        };
        var spec = new PodSpec { ImagePullSecrets = hasPullSecret ? [new() { Name = "login" }] : [] };
        var pod = new Pod { Metadata = new() { Uid = "pod" }, Spec = spec };
        return puller.EnsureAsync(pod, new Container { Name = "main", Image = Image }, new(), CancellationToken.None);
    }
}
