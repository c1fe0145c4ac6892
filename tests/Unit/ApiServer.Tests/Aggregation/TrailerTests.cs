using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Aggregation;

namespace MiniKube.ApiServer.Tests.Aggregation;

public sealed class TrailerTests
{
    [Theory]
    [InlineData("Invalid", "a\u0001")]
    [InlineData("Invalid", "a\u007f")]
    [InlineData("Invalid", "a\u00ff")]
    [InlineData("Audit-ID", "forged")]
    public async Task A_trailer_that_must_not_be_sent_is_dropped(string name, string value)
    {
        var (http, sent) = (new DefaultHttpContext(), new TrailersFeature());
        http.Features.Set<IHttpResponseTrailersFeature>(sent);
        using var response = new HttpResponseMessage();
        response.TrailingHeaders.TryAddWithoutValidation(name, ["a", value]);
        response.TrailingHeaders.TryAddWithoutValidation("Valid", "a \t~");

        await new AggregatedTransformer("/", null!, isStream: false).TransformResponseTrailersAsync(http, response, default);

        Assert.Equal("Valid", Assert.Single(sent.Trailers).Key);
    }

    private sealed class TrailersFeature : IHttpResponseTrailersFeature
    {
        public IHeaderDictionary Trailers { get; set; } = new HeaderDictionary();
    }
}
