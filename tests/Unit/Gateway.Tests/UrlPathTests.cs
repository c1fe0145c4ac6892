using MiniKube.Addons.Gateway.Routing;

namespace MiniKube.Gateway.Tests;

public sealed class UrlPathTests
{
    [Fact]
    public void A_random_path_becomes_one_that_a_backend_cannot_normalize_to_another()
    {
        string[] parts = ["/", "/", ".", "..", "%", "%2", "%2e", "%2E", "%2f", "%25", "%32", "e", "a", "\\", "?", "#", " ", "\r\n", "é"];
        var random = new Random(1);
        for (var i = 0; i < 20_000; i++)
        {
            var path = UrlPath.Normalize(string.Concat(random.GetItems(parts, random.Next(10))));
            Assert.Equal(path, UrlPath.Normalize(path));
            Assert.Matches("^/([A-Za-z0-9./]|%[0-9A-F]{2})*$", path);
            Assert.DoesNotContain(path.Split('/'), segment => Uri.UnescapeDataString(segment) is "." or "..");
        }
    }
}
