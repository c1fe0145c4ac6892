using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Images.Credentials;

namespace MiniKube.Kubelet.Tests.Images;

public sealed class ProviderConfigTests : IDisposable
{
    private const string Valid = "{name: ecr, apiVersion: " + ProviderConfig.V1 + ", matchImages: [a.io], defaultCacheDuration: 1h}";
    private const string Token = "1h, tokenAttributes: {serviceAccountTokenAudience: a, ";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;

    public ProviderConfigTests()
    {
        foreach (var name in (string[])["ecr", "gcr"]) File.CreateSymbolicLink($"{_folder}/{name}", "/bin/sh");
        File.WriteAllText($"{_folder}/text", "");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(Valid, "", "failed to validate credential provider config: providers: Required value: at least 1 item in plugins")]
    [InlineData("ecr", "../ecr", "providers.name: Invalid value: \"../ecr\": provider name cannot contain '/'")]
    [InlineData("ecr", "..", "provider name cannot be '..'")]
    [InlineData("ecr", "other", "/other did not exist")]
    [InlineData("ecr", "text", "/text: permission denied")]
    [InlineData("io/v1", "io/v2", "providers.apiVersion: Unsupported value: \"credentialprovider.kubelet.k8s.io/v2\": supported values")]
    [InlineData("[a.io]", "[]", "providers.matchImages: Required value: at least 1 item in matchImages is required")]
    [InlineData("[a.io]", "['a.io:*']", "providers.matchImages: Invalid value: \"a.io:*\": match image is invalid")]
    [InlineData("[a.io]", "a.io", "providers[0].matchImages must be a list")]
    [InlineData("1h", "null", "providers.defaultCacheDuration: Required value")]
    [InlineData("1h", "-1h", "providers.defaultCacheDuration: Invalid value: \"-1h0m0s\": must be greater than or equal to 0")]
    [InlineData("1h", "soon", "providers[0].defaultCacheDuration must be a duration")]
    [InlineData("1h", "1h, arg: [x]", "strict decoding error: unknown field \"providers[0].arg\"")]
    [InlineData("1h", "[", "error decoding config")]
    [InlineData("1h", Token + "}", "[providers.tokenAttributes.requireServiceAccount: Required value, providers.tokenAttributes.cacheType")]
    [InlineData("1h", Token + "requireServiceAccount: false, requiredServiceAccountAnnotationKeys: [a]}", "cannot be false when")]
    [InlineData("1h", Token + "optionalServiceAccountAnnotationKeys: [a, a]}", "AnnotationKeys: Duplicate value: \"a\"")]
    [InlineData(Valid, Valid + "," + Valid, "duplicate provider name \"ecr\" found in configuration file(s)")]
    public void A_wrong_configuration_stops_the_kubelet(string part, string replacement, string expected)
    {
        Write("config.yaml", Valid.Replace(part, replacement, StringComparison.Ordinal));

        Assert.Contains(expected, Assert.Throws<FlagException>(() => Load($"{_folder}/config.yaml")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_is_read_in_the_order_of_its_names()
    {
        Assert.Contains("no configuration files", Assert.Throws<FlagException>(() => Load(_folder)).Message, StringComparison.Ordinal);
        Write("20.yml", Valid);
        Write("10.yaml", Valid.Replace("ecr", "gcr", StringComparison.Ordinal));
        Write("30.yaml.old", Valid);

        Assert.Equal("gcr ecr", string.Join(' ', Load(_folder).Select(provider => provider.Name)));
        Assert.Contains("must be given together", Assert.Throws<FlagException>(() => Load("")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*.dkr.ecr.*.amazonaws.com", "123.dkr.ecr.eu-west-1.amazonaws.com/app", true)]
    [InlineData("*.io", "a.b.io/app", false)]
    [InlineData("a.io", "a.io:5000/app", false)]
    [InlineData("a.io:5000/team", "a.io:5000/team/app:1", true)]
    [InlineData("a.io/v2", "a.io/app", false)]
    [InlineData("docker.io", "nginx", true)]
    public void A_provider_is_asked_for_the_images_that_it_matches(string pattern, string image, bool matches) =>
        Assert.Equal(matches, new ProviderConfig("", "", "", [pattern]).Matches(ImageName.Parse(image)!));

    private IReadOnlyList<ProviderConfig> Load(string config)
    {
        string[] flags =
            ["--kubeconfig=k", $"--image-credential-provider-config={config}", $"--image-credential-provider-bin-dir={_folder}"];
        return KubeletSettings.From(FlagBinder.Bind<KubeletOptions>("mk-kubelet", flags, "MK_TEST").Options!, "node").CredentialProviders;
    }

    private void Write(string file, string providers) => File.WriteAllText($"{_folder}/{file}",
        $"apiVersion: kubelet.config.k8s.io/v1\nkind: CredentialProviderConfig\nproviders: [{providers}]\n");
}
