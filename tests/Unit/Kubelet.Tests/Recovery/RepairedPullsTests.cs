using MiniKube.Node.Kubelet.Recovery;

namespace MiniKube.Kubelet.Tests.Recovery;

public sealed class RepairedPullsTests
{
    [Theory]
    [InlineData("NotFound", "failed to resolve reference \"a.io/b:1\": a.io/b:1: not found", true)]
    [InlineData("NotFound", "failed to resolve image: a.io/b:1: not found", true)]
    [InlineData("Unknown", "failed to resolve image: pull access denied, repository does not exist or may require authorization", true)]
    [InlineData("NotFound", "no match for platform in manifest: not found", true)]
    [InlineData("Unknown", "failed to copy: httpReadSeeker: failed open: unexpected status code: 429 Too Many Requests", true)]
    [InlineData("Cancelled", "context canceled", true)]
    [InlineData("DeadlineExceeded", "the pull made no progress for 5m0s", true)]
    [InlineData("Unknown", "failed to resolve rootfs: unexpected end of JSON input", false)]
    [InlineData("NotFound", "failed to extract layer sha256:1: blob sha256:2 expected at /blobs/sha256/2: not found", false)]
    public void Errors_of_the_registry_cause_no_check_of_the_blobs(string code, string error, bool isOfRegistry) => Assert.Equal(
        isOfRegistry, RepairedPulls.IsCausedByRegistry(new(code, $"failed to pull and unpack image \"a.io/b:1\": {error}")));
}
