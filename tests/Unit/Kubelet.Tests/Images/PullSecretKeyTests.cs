using System.Text;
using MiniKube.Node.Kubelet.Images;

namespace MiniKube.Kubelet.Tests.Images;

public sealed class PullSecretKeyTests
{
    [Theory]
    [InlineData("*.dkr.ecr.*.amazonaws.com", "123.dkr.ecr.eu-west-1.amazonaws.com/app", true)]
    [InlineData("*.example.com/team", "eu.example.com/team/app", true)]
    [InlineData("*.example.com/team", "eu.example.com/other/app", false)]
    [InlineData("*.example.com", "a.b.example.com/app", false)]
    [InlineData("*.example.com", "example.com/app", false)]
    [InlineData("*.example.com", "eu.example.com:5000/app", false)]
    [InlineData("*.example.com:5000", "eu.example.com:5000/app", true)]
    [InlineData("*-docker.pkg.dev", "europe-docker.pkg.dev/p/app", true)]
    [InlineData("example.*", "example.com:5000/app", false)]
    [InlineData("https://example.com/v2/team", "example.com/team/app", true)]
    [InlineData("http://example.com/v1/", "example.com/app", true)]
    [InlineData("example.com/v2beta", "example.com/v2beta/app", true)]
    [InlineData("example.com/team", "example.com/team-a/app", true)]
    [InlineData("example.com/team/", "example.com/team-a/app", false)]
    [InlineData("example.com", "example.com.evil.example/app", false)]
    [InlineData("[fd00::1]:5000", "[fd00::1]:5000/app", true)]
    [InlineData("https://index.docker.io/v1/", "nginx", true)]
    [InlineData("https://index.docker.io/v1/", "ghcr.io/team/app", false)]
    [InlineData("docker.io/library", "nginx", true)]
    [InlineData("", "nginx", false)]
    public void A_key_matches_as_in_Kubernetes(string key, string image, bool matches) =>
        Assert.Equal(matches ? 1 : 0, Users(image, key).Count());

    [Fact]
    public void The_most_exact_key_is_tried_first() => Assert.Equal(["eu.example.com/team", "eu.example.com", "*.example.com/team/app"],
        Users("eu.example.com/team/app", "eu.example.com", "*.example.com/team/app", "eu.example.com/team"));

    [Fact]
    public void The_key_of_docker_login_is_a_fallback() =>
        Assert.Equal(["docker.io/team"], Users("team/app", "https://index.docker.io/v1/", "docker.io/team"));

    [Theory]
    [InlineData("""{"auths":{"docker.io":{"auth":"bWU6cGFzcw"}}}""")]
    [InlineData("""{"auths":{"docker.io":{"auth":"bWU6\ncGFzcw==\n"}}}""")]
    [InlineData("""{"Auths":{"docker.io":{"Username":"me","Password":"pass"}}}""")]
    public void Credentials_are_read_as_Go_reads_them(string json) =>
        Assert.Equal([("me", "pass")], PullSecrets.For(ImageName.Parse("nginx")!, [SecretOf(json)]).Select(a => (a.Username, a.Password)));

    private static IEnumerable<string> Users(string image, params string[] keys) => PullSecrets
        .For(ImageName.Parse(image)!, keys.Select(key => SecretOf($$"""{"auths": {"{{key}}": {"username": "{{key}}"} } }""")))
        .Select(auth => auth.Username);

    private static Secret SecretOf(string json) =>
        new() { Data = new Dictionary<string, byte[]> { [".dockerconfigjson"] = Encoding.UTF8.GetBytes(json) } };
}
