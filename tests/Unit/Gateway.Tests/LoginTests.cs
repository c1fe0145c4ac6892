using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

/// <summary>Single sign-on through <c>auth-url</c>.</summary>
public sealed class LoginTests(Backends backends) : GatewayWorld(backends)
{
    private static readonly string Shop = Ingress("shop", Rule("shop.test", "Prefix / a"));

    private string AuthUrl => $"auth-url: 'http://127.0.0.1:{Backends.Ports["c"]}/login'";

    [Fact]
    public async Task Only_a_success_of_the_login_service_lets_a_request_pass()
    {
        await StartAsync(Nginx(AuthUrl, Shop));
        await AssertAnswersAsync("""
            http://shop.test/ verdict=204 => a /
            http://shop.test/ => 401
            http://shop.test/ verdict=403 => 403
            http://shop.test/ verdict=302 => 500
            http://shop.test/ verdict=404 => 500
            """);
        Assert.Equal("a /order body", await AskAsync("POST http://shop.test/order verdict=200", "body"));
    }

    [Fact]
    public async Task A_browser_without_a_session_is_sent_to_the_sign_in_page()
    {
        await StartAsync(Nginx(AuthUrl + "; auth-signin: 'https://$host/oauth2/start'", Shop));
        Assert.Equal("302 https://shop.test/oauth2/start?rd=http://shop.test%2Fcart%3Fa%3D1", await AskAsync("http://shop.test/cart?a=1"));
    }

    [Fact]
    public async Task The_backend_gets_the_user_from_the_login_service_and_never_from_the_client()
    {
        await StartAsync(Nginx(AuthUrl + "; auth-response-headers: 'X-User, X-Groups'", Shop));
        using var response = await SendAsync("http://shop.test/cart verdict=200 X-User=root X_User=root X-Groups=admins");
        string[] headers = ["seen-X-User", "seen-X_User", "seen-X-Groups", "Set-Cookie"];
        Assert.Equal(["ann at http://shop.test/cart", "", "", "session=renewed"], headers.Select(name => HeaderOf(response, name)));
    }

    [Theory]
    [InlineData("auth-url: 'http://127.0.0.1:1/'; auth-response-headers: 'X-User X-Email'")]
    [InlineData("auth-url: ''; auth-signin: 'https://login.test/'")]
    public async Task A_login_that_is_only_half_understood_closes_its_Ingress(string annotations)
    {
        await StartAsync(Nginx(annotations, Shop));
        Assert.Equal("403", await AskAsync("http://shop.test/"));
    }

    [Fact]
    public async Task A_variable_cannot_lead_to_another_page_of_the_login_service()
    {
        await StartAsync(Nginx($"auth-url: 'http://127.0.0.1:{Backends.Ports["c"]}/login/$arg_token'", Shop));
        Assert.Equal("500", await AskAsync("http://shop.test/?token=../health"));
    }

    [Fact]
    public async Task A_login_service_that_is_down_lets_nothing_pass()
    {
        await StartAsync(Nginx("auth-url: 'http://127.0.0.1:1/'", Shop));
        Assert.Equal("500", await AskAsync("http://shop.test/ verdict=200"));
    }
}
