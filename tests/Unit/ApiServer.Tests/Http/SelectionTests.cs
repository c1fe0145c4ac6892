using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class SelectionTests
{
    [Theory]
    [InlineData("db-0,spec.serviceAccountName=admin")]
    [InlineData("a,")]
    [InlineData("a=b")]
    public void The_name_in_the_path_of_a_watch_is_not_parsed_as_a_selector(string name)
    {
        var http = new DefaultHttpContext();
        var request = new ApiRequest(http, default, Requests.Context(new InMemoryObjects(), "", "pods", "watch", name: name), []);

        Assert.Equal(name, Selection.Filter(request, ListQuery.Read(http.Request.Query)).Name);
    }
}
