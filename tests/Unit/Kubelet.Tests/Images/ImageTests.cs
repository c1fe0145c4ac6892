using System.Text;
using MiniKube.Node.Kubelet.Images;

namespace MiniKube.Kubelet.Tests.Images;

public sealed class ImageTests
{
    [Theory]
    [InlineData("busybox", "docker.io/library/busybox:latest", true)]
    [InlineData("busybox:1.36", "docker.io/library/busybox:1.36", false)]
    [InlineData("me/app:latest", "docker.io/me/app:latest", true)]
    [InlineData("10.89.0.1:5000/a/b:2", "10.89.0.1:5000/a/b:2", false)]
    [InlineData("registry.k8s.io/pause@sha256:abc", "registry.k8s.io/pause@sha256:abc", false)]
    public void References_are_completed(string text, string full, bool latest)
    {
        var name = ImageName.Parse(text)!;
        Assert.Equal((full, latest), (name.ToString(), name.IsLatest));
    }

    [Theory]
    [InlineData("")]
    [InlineData("Bad Image")]
    [InlineData("UPPER/case")]
    [InlineData("a:")]
    [InlineData("//x")]
    [InlineData("../x")]
    [InlineData("a.example/mine/../theirs")]
    [InlineData("a.example/x:1?y")]
    [InlineData("a.example#/x")]
    [InlineData("mk.invalid/image:fixed-12ab@sha256:12ab")]
    public void What_is_no_reference_is_refused(string text) => Assert.Null(ImageName.Parse(text));

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task An_image_stays_private_if_its_pull_is_interrupted(bool restarts, bool isImported)
    {
        await using var world = new WorkerWorld();
        world.Secret = new() { Data = new Dictionary<string, byte[]> { [".dockercfg"] = """{"silent.example":{}}"""u8.ToArray() } };
        var container = new Container { Image = "silent.example/app:1" };
        var owner = new Pod { Metadata = new() { Uid = "owner" }, Spec = new() { ImagePullSecrets = [new() { Name = "registry" }] } };
        world.Runtime.SilentPull.SetCanceled();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => world.Images.EnsureAsync(owner, container, new(), default));
        world.Runtime.Images.Add(container.Image);
        if (!isImported) world.Runtime.Digests.Add("silent.example/app@sha256:2");

        var puller = restarts ? world.NewPuller() : world.Images;
        var refusal = await Record.ExceptionAsync(
            () => puller.EnsureAsync(Samples.Pod(), container with { ImagePullPolicy = "Never" }, new(), default));

        Assert.Equal(isImported ? null : "ErrImageNeverPull", ((StartException?)refusal)?.Reason);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_image_that_another_pod_is_pulling_can_be_used_only_if_it_was_there_before(bool wasThere)
    {
        const string image = "silent.example/private:1";
        await using var world = new WorkerWorld();
        world.Secret = new() { Data = new Dictionary<string, byte[]> { [".dockercfg"] = """{"silent.example":{}}"""u8.ToArray() } };
        var pod = Samples.Pod().With(s => s with { ImagePullSecrets = [new() { Name = "registry" }] });
        Task EnsureAsync(string policy) =>
            world.Images.EnsureAsync(pod, new Container { Image = image, ImagePullPolicy = policy }, new(), default);
        if (wasThere) world.Runtime.Images.Add(image);
        var pull = EnsureAsync("Always");
        world.Runtime.Images.Add(image);
        var refusal = await Record.ExceptionAsync(() => EnsureAsync("Never"));
        Assert.Equal(wasThere ? null : "ErrImageNeverPull", ((StartException?)refusal)?.Reason);
        world.Runtime.SilentPull.SetResult(image);
        await pull;
        await EnsureAsync("Never");
    }

    [Fact]
    public void Pull_secrets_are_matched_by_registry_and_path()
    {
        var auth = Convert.ToBase64String("puller:s3:cret"u8);
        var json = $$"""{"auths":{"https://10.89.0.1:5000/v1/":{"auth":"{{auth}}"},"10.89.0.1:5000/team":{"username":"t","password":"p"},"ghcr.io":{"username":"x"} } }""";
        var secret = new Secret { Data = new Dictionary<string, byte[]> { [".dockerconfigjson"] = Encoding.UTF8.GetBytes(json) } };
        var found = PullSecrets.For(ImageName.Parse("10.89.0.1:5000/team/app:1")!, [secret]);
        Assert.Equal([("t", "p"), ("puller", "s3:cret")], found.Select(a => (a.Username, a.Password)));
        Assert.Empty(PullSecrets.For(ImageName.Parse("busybox")!, [secret]));
    }

    [Theory]
    [InlineData("index.docker.io/team/app:1", "team/app:1")]
    [InlineData("docker.io/app:1", "app:1")]
    public void An_image_has_one_name_however_it_is_written(string one, string other) =>
        Assert.Equal(ImageName.Parse(one), ImageName.Parse(other));

    [Fact]
    public async Task An_image_that_was_pulled_with_credentials_is_only_for_pods_that_have_them()
    {
        var folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
        try
        {
            static Pod Named(string uid) => new() { Metadata = new ObjectMeta { Uid = uid } };
            var (name, key) = (ImageName.Parse("ghcr.io/team/app:1")!, new Cri.AuthConfig { Username = "t", Password = "p" });
            var access = new ImageAccess(folder);
            Task<bool> Allows(string uid, params Cri.AuthConfig[] has) =>
                access.AllowsAsync(Named(uid), name, "sha256:1", () => Task.FromResult<IReadOnlyList<Cri.AuthConfig>>(has));
            Assert.True(await Allows("stranger"));
            access.Pulled(Named("owner"), name, "sha256:1", key);
            Assert.True(await Allows("owner"));
            Assert.False(await Allows("stranger"));
            Assert.False(await Allows("stranger", new Cri.AuthConfig { Username = "t", Password = "guess" }));
            Assert.True(await Allows("colleague", key.Clone()));
            access = new ImageAccess(folder);
            Assert.True(await Allows("colleague"));
            for (var i = 0; i < 1100; i++)
            {
                Assert.True(await Allows($"job-{i}", key));
                access.Forget($"job-{i}");
            }

            Assert.True(await Allows("owner"));
            Assert.False(await Allows("job-1"));
            access.Pulled(Named("stranger"), name, "sha256:1", null);
            Assert.True(await Allows("anybody"));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public void The_access_record_of_a_removed_image_is_deleted_unless_it_is_recent()
    {
        var folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
        try
        {
            var (access, name) = (new ImageAccess(folder), ImageName.Parse("ghcr.io/team/app:1")!);
            access.Restrict(name, "sha256:kept");
            var kept = Assert.Single(Directory.GetFiles(folder));
            access.Pulled(Samples.Pod(), name, "sha256:gone", new Cri.AuthConfig { Username = "t" });
            access.Forget(Samples.Pod().Uid);
            var written = new DateTimeOffset(File.GetLastWriteTimeUtc(kept));

            access.ForgetImagesExcept([], written.AddMinutes(1));
            Assert.Equal(2, Directory.GetFiles(folder).Length);

            access.ForgetImagesExcept(["sha256:kept"], written.AddDays(1));
            Assert.Equal([kept], Directory.GetFiles(folder));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public void A_huge_name_is_refused() => Assert.Null(ImageName.Parse(new string('a', 2000)));

    [Fact]
    public async Task Only_the_first_pull_secrets_of_a_pod_are_read()
    {
        await using var world = new WorkerWorld();
        var secrets = Enumerable.Range(0, 1000).Select(i => new LocalObjectReference { Name = $"missing-{i}" });
        var pod = Samples.Pod().With(s => s with { ImagePullSecrets = [.. secrets] });
        world.Runtime.PullError = "denied";

        await Assert.ThrowsAsync<StartException>(() => world.Images.EnsureAsync(pod, new Container { Image = "web:1" }, new(), default));

        var missing = world.Events.Single(e => e.Contains("(missing-", StringComparison.Ordinal));
        Assert.Equal(PullSecrets.MaxSecrets, missing.Split(", ").Length);
        Assert.Contains("Warning FailedToRetrieveImagePullSecret: Only the first 100 image pull secrets are used."
            + " (MiniKube's limit pull-secrets: 100 secrets)", world.Events);
    }

    [Theory]
    [InlineData(0, PullSecrets.MaxCredentials)]
    [InlineData(PullSecrets.MaxBytes / 4, 3)]
    public async Task The_credentials_that_are_tried_for_a_pod_are_limited(int padding, int pulls)
    {
        await using var world = new WorkerWorld();
        var content = Encoding.UTF8.GetBytes("""{"docker.io":{}}""" + new string(' ', padding));
        world.Secret = new() { Data = new Dictionary<string, byte[]> { [".dockercfg"] = content } };
        world.Runtime.PullError = "denied";
        var secrets = Enumerable.Range(0, 50).Select(i => new LocalObjectReference { Name = $"s{i}" });
        var pod = Samples.Pod().With(s => s with { ImagePullSecrets = [.. secrets] });

        await Assert.ThrowsAsync<StartException>(() => world.Images.EnsureAsync(pod, new Container { Image = "web:1" }, new(), default));

        Assert.Equal(pulls, world.Runtime.Calls.Count);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("""{"auths":{"a":{},"a":{}}}""")]
    [InlineData("""{"auths":{"\ud800":{}}}""")]
    public void An_unreadable_pull_secret_counts_for_nothing(string json) =>
        Assert.Empty(
            PullSecrets.For(ImageName.Parse("busybox")!,
                [new Secret { Data = new Dictionary<string, byte[]> { [".dockerconfigjson"] = Encoding.UTF8.GetBytes(json) } }]));
}
