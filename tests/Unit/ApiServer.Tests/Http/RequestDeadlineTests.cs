using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class RequestDeadlineTests
{
    [Theory]
    [InlineData("POST", "pods", "", 120.0)]
    [InlineData("PATCH", "pods/a", "?timeout=5s", 5.0)]
    [InlineData("PUT", "pods/a", "?timeout=10m", 120.0)]
    [InlineData("PUT", "pods/a", "?timeout=0s", 120.0)]
    [InlineData("POST", "pods/a/exec", "", null)]
    [InlineData("GET", "pods", "", null)]
    [InlineData("GET", "pods", "?timeout=10m", 600.0)]
    public void A_write_always_has_a_deadline(string method, string path, string query, double? seconds)
    {
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Path, request.QueryString) = (method, $"/api/v1/namespaces/default/{path}", new QueryString(query));

        Assert.Equal(seconds, RequestDeadline.Of(request)?.TotalSeconds);
        request.Headers.Upgrade = "x";
        Assert.Equal(seconds, RequestDeadline.Of(request)?.TotalSeconds);
    }
}
