using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Images.Credentials;

namespace MiniKube.Kubelet.Tests.Images;

/// <summary>The node's own credentials, with real files and a provider that is a shell script.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
public sealed class NodeCredentialTests : IAsyncLifetime, IImagePulls, ITokenSource
{
    private const string Image = "a.io/team/app:1";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
    private readonly WorkerWorld _world = new();
    private readonly List<string> _logins = [];
    private string _accepted = "provider";

    private ImageAccess Access => new($"{_folder}/access");

    private string[] Requests => File.ReadAllLines($"{_folder}/requests");

    public async ValueTask InitializeAsync() => await File.WriteAllTextAsync($"{_folder}/requests", "");

    public async ValueTask DisposeAsync()
    {
        await _world.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public void The_files_have_the_order_of_Kubernetes() => Assert.Equal(
        "/k/config.json /var/lib/kubelet/config.json /root/.docker/config.json /.docker/config.json "
        + "/k/.dockercfg /var/lib/kubelet/.dockercfg /root/.dockercfg /.dockercfg",
        string.Join(' ', DockerConfigFiles.StandardFiles("/k", "/root")));

    [Fact]
    public async Task The_first_valid_file_counts_as_it_is_now()
    {
        async Task<string> UsersAsync(string config)
        {
            await File.WriteAllTextAsync($"{_folder}/config.json", config);
            var found = await Files().FindAsync(PodOf("a"), ImageName.Parse(Image)!, default);
            return string.Concat(found.Select(c => c.Auth.Username + ";"));
        }
        await File.WriteAllTextAsync($"{_folder}/.dockercfg", """{"a.io": {"username": "legacy"}}""");

        Assert.Equal("legacy;", await UsersAsync("{"));
        Assert.Equal("team;me;", await UsersAsync("""{"auths": {"a.io": {"auth": "bWU6cHc="}, "a.io/team": {"username": "team"}}}"""));
        Assert.Equal("", await UsersAsync("""{"auths": {"a.io": {}}, "credsStore": "pass"}"""));
    }

    [Fact]
    public async Task Secrets_come_before_files_and_providers_whose_images_are_for_all_pods()
    {
        await File.WriteAllTextAsync($"{_folder}/.dockercfg", """{"a.io": {"username": "file"}}""");
        var secret = """{"a.io": {"username": "secret"}}"""u8.ToArray();
        _world.Secret = new() { Data = new Dictionary<string, byte[]> { [".dockercfg"] = secret } };

        await PullAsync(Puller(Provider()), PodOf("a").With(s => s with { ImagePullSecrets = [new() { Name = "s" }] }));
        await PullAsync(Puller(), PodOf("stranger"));

        Assert.Equal("secret file provider", string.Join(' ', _logins));
        Assert.Equal($$"""{"kind":"CredentialProviderRequest","apiVersion":"{{ProviderConfig.V1}}","image":"a.io/team/app"}""",
            Assert.Single(Requests));
    }

    [Fact]
    public async Task An_expired_login_of_the_node_does_not_block_a_public_image()
    {
        await File.WriteAllTextAsync($"{_folder}/.dockercfg", """{"a.io": {"username": "file"}}""");
        _accepted = "nobody";
        var failure = await Assert.ThrowsAsync<StartException>(() => PullAsync(Puller(), PodOf("a")));
        Assert.EndsWith("file was rejected", failure.Message, StringComparison.Ordinal);

        _accepted = "anonymous";
        await PullAsync(Puller(), PodOf("a"));
        Assert.Equal("anonymous", _logins[^1]);
    }

    [Theory]
    [InlineData("Image", "", 4)]
    [InlineData("Registry", "", 3)]
    [InlineData("Global", "", 2)]
    [InlineData("Global", """ "cacheDuration": "2h", """, 1)]
    [InlineData("Global", """ "cacheDuration": "0s", """, 5)]
    public async Task A_response_is_cached_as_it_says(string keyType, string duration, int runs)
    {
        var provider = Provider(Response(keyType, duration));
        foreach (var image in (string[])["a.io/x:1", "a.io/x:2", "a.io/y", "b.io/x", "not-matched.com/x"])
            await provider.ProvideAsync(PodOf("a"), ImageName.Parse(image)!, default);
        _world.Time.Advance(3601);
        await provider.ProvideAsync(PodOf("a"), ImageName.Parse("a.io/x")!, default);

        Assert.Equal(runs, Requests.Length);
    }

    [Fact]
    public async Task An_image_that_was_pulled_with_a_token_is_only_for_its_service_account()
    {
        var puller = Puller(Provider(token: new("registry", "ServiceAccount", true, ["role"], ["missing"])));
        await PullAsync(puller, PodOf("a", "builder"));
        await PullAsync(puller, PodOf("b", "builder"));
        Assert.Equal("provider", Assert.Single(_logins));
        Assert.EndsWith("""
            "serviceAccountToken":"token-of-a-for-registry","serviceAccountAnnotations":{"role":"pull"}}
            """, Assert.Single(Requests), StringComparison.Ordinal);

        await Assert.ThrowsAsync<StartException>(() => PullAsync(puller, PodOf("c", "without-annotation")));
        await Assert.ThrowsAsync<StartException>(() => PullAsync(puller, PodOf("static")));
        Assert.Single(Requests);
    }

    [Theory]
    [InlineData("echo denied $USER_NAME; echo no $USER_NAME token-of-a-for-r >&2; exit 3", "exit status 3: no [redacted] [redacted]")]
    [InlineData("echo hunter2", "error decoding credential provider plugin response from stdout")]
    [InlineData("echo {}", "did not match expected apiVersion:credentialprovider.kubelet.k8s.io/v1, actual apiVersion:")]
    [InlineData("echo \"$RESPONSE\" | sed s/Image/Pod/", "did not return a valid cacheKeyType: Pod")]
    [InlineData("echo \"$RESPONSE\" | sed s/hunter2/token-of-a-for-r/", "when service account cache type is not set to 'Token'")]
    public async Task A_failure_is_reported_without_secrets(string script, string expected)
    {
        var provider = Provider(script: script, token: new("r", "ServiceAccount", true, [], []));

        var failure = await Assert.ThrowsAsync<ProviderException>(() => provider.ProvideAsync(PodOf("a", "sa"), ImageName.Parse(Image)!,
            default));
        await Assert.ThrowsAsync<StartException>(() => PullAsync(Puller(provider), PodOf("a", "sa")));

        Assert.EndsWith(expected, failure.Message, StringComparison.Ordinal);
        Assert.Contains($"Warning FailedToRetrieveImageCredentials: The credential provider sh has failed for image \"{Image}\"; "
            + "the kubelet's log has the reason.", _world.Events);
    }

    [Fact]
    public async Task A_provider_that_hangs_is_ended()
    {
        var call = Provider(script: "exec sleep 1000").ProvideAsync(PodOf("a"), ImageName.Parse(Image)!, default);
        await Task.Delay(20);
        while (!call.IsCompleted)
        {
            _world.Time.Advance(60);
            await Task.Delay(20);
        }

        Assert.EndsWith("context deadline exceeded", (await Assert.ThrowsAsync<ProviderException>(() => call)).Message,
            StringComparison.Ordinal);
    }

    Task<Cri.Image> IImagePulls.PullAsync(PullAttempt pull, CancellationToken cancellationToken)
    {
        _logins.Add(pull.Credentials?.Username ?? "anonymous");
        return _logins[^1] == _accepted
            ? new RuntimePulls(_world.Runtime, Access).PullAsync(pull, cancellationToken)
            : throw new RuntimeException("Unknown", $"{_logins[^1]} was rejected");
    }

    Task<bool> IImagePulls.IsRecordedAsync(Cri.Image image, CancellationToken cancellationToken) => Task.FromResult(true);

    Task<BoundToken> ITokenSource.GetAsync(Pod pod, string? audience, long expirationSeconds, CancellationToken cancellationToken) =>
        Task.FromResult(new BoundToken($"token-of-{pod.Uid}-for-{audience}", default, default));

    private static Pod PodOf(string uid, string? account = null) =>
        new() { Metadata = new() { Name = uid, Namespace = "team", Uid = uid }, Spec = new() { ServiceAccountName = account } };

    private static Task<PresentImage> PullAsync(ImagePuller puller, Pod pod) =>
        puller.EnsureAsync(pod, new Container { Name = "main", Image = Image }, new(), default);

    private static string Response(string keyType, string more = "") => $$"""
        {"kind": "CredentialProviderResponse", "apiVersion": "{{ProviderConfig.V1}}", "cacheKeyType": "{{keyType}}", {{more}}
         "auth": {"*.io": {"username": "provider", "password": "hunter2"} } }
        """;

    private static Task<ServiceAccount> AccountAsync(string ns, string name, CancellationToken cancellationToken)
    {
        var annotations = new Dictionary<string, string> { [name == "builder" ? "role" : "other"] = "pull", ["private"] = "x" };
        return Task.FromResult(new ServiceAccount { Metadata = new() { Name = name, Uid = name, Annotations = annotations } });
    }

    private DockerConfigFiles Files() => new([$"{_folder}/config.json", $"{_folder}/.dockercfg"], NullLogger.Instance);

    private CredentialProvider Provider(string? response = null, string script = "echo \"$RESPONSE\"", TokenAttributes? token = null)
    {
        var config = new ProviderConfig("/bin", "sh", ProviderConfig.V1, ["*.io"])
        {
            Args = ["-c", $"cat >>{_folder}/requests; {script}"],
            Env = [("RESPONSE", response ?? Response("Image")), ("USER_NAME", "a-secret-key")],
            DefaultCacheDuration = TimeSpan.FromHours(1),
            Token = token,
        };
        return new(config, new ProviderProgram(new MetricRegistry(), _world.Time), new PodAccounts(AccountAsync, this), _world.Time);
    }

    private ImagePuller Puller(params CredentialProvider[] providers) =>
        new(_world.Runtime, _world, new BackOff(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(5), _world.Time), _world, _world.Time,
            new PullSlots(), Access, this)
        {
            Keyrings = [Files(), new CredentialProviders(providers, _world, NullLogger.Instance)],
        };
}
