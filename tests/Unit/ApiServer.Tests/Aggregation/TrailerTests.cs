using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Aggregation;

namespace MiniKube.ApiServer.Tests.Aggregation;

public sealed class TrailerTests
{
    [Theory]
    [InlineData("a\u0001")]
    [InlineData("a\u007f")]
    [InlineData("a\u00ff")]
    public async Task A_trailer_that_cannot_be_sent_is_dropped(string value)
    {
        var (http, sent) = (new DefaultHttpContext(), new TrailersFeature());
        http.Features.Set<IHttpResponseTrailersFeature>(sent);
        using var response = new HttpResponseMessage();
        response.TrailingHeaders.TryAddWithoutValidation("Invalid", ["a", value]);
        response.TrailingHeaders.TryAddWithoutValidation("Valid", "a \t~");

        await new AggregatedTransformer("/", null!, isStream: false).TransformResponseTrailersAsync(http, response, default);

        Assert.Equal("Valid", Assert.Single(sent.Trailers).Key);
    }

    private sealed class TrailersFeature : IHttpResponseTrailersFeature
    {
        public IHeaderDictionary Trailers { get; set; } = new HeaderDictionary();
    }
}
