using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class BodyWriterTests
{
    [Theory]
    [InlineData(false, "[", "1,", "1]")]
    [InlineData(true, "[", "1,", "1]")]
    [InlineData(true, "\"", "a\\n", "\"")]
    public async Task An_object_whose_indentation_would_be_huge_is_sent_as_it_is(bool yaml, string start, string repeated, string end)
    {
        async Task<long> GrowthAsync(int count)
        {
            string value = start + string.Concat(Enumerable.Repeat(repeated, count)) + end;
            byte[] json = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("{\"x\":", 50)) + value + new string('}', 50));
            var http = new DefaultHttpContext();
            await BodyWriter.WriteAsync(http, 200, new ResponseFormat(yaml, ObjectForm.Full, Pretty: !yaml), json);
            return http.Response.ContentLength!.Value - json.Length - "\n".Length;
        }

        Assert.True(await GrowthAsync(100) > 0);
        Assert.Equal(0, await GrowthAsync(30_000));
    }
}
