using System.Text;
using MiniKube.Addons.Gateway.Passwords;

namespace MiniKube.Gateway.Tests;

/// <summary>The hashes were made by <c>openssl passwd</c>, crypt(3) and Python's hashlib.</summary>
public sealed class PasswordTests
{
    private const string Long = "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx";

    [Theory]
    [InlineData("$apr1$Ab3/xyz9$ZL9IVh0P0xvu5i7FUpTAh.")]
    [InlineData("$1$Ab3/xyz9$dAS7jf0pCCv4IYHFHiHsZ.")]
    [InlineData("$5$Ab3/xyz9$fyKpMEz6CbvISMxgFAfNOYkH96Jll9K2VuJJBGhDcz4")]
    [InlineData("$6$rounds=1200$abc$AFpya5d6Qv999uhHCmN574kJSxicEjivZYMPNzzIIn0xmDVAQBJBGAzpajfTLv2fo60djftLjNbeoU4yudqWX1")]
    [InlineData("$2y$05$abcdefghijklmnopqrstuugmoINug3dIU/EplyjQP2vxgqbQs2qdG")]
    [InlineData("{SHA}P8sXUw+lKBR1Z3YIEPcnJ0aPOJs=")]
    [InlineData("{SSHA}RpnGIrZAMsgSN1ekjdkIT1nHPn5zYWx0")]
    [InlineData("{PLAIN}open", "open")]
    [InlineData("$apr1$s$ZgkwEjRu.PQKHDtQHB0VJ1", Long)]
    [InlineData("$6$s$loz7OxQpSQsuFOzTStxqfHQv7oth4lQ8HF4zbofhGVQyOh0gRs9x4re5pwjRVvjdV4bzWocz3vihMLgf047bV/", Long)]
    public void Only_the_right_password_is_admitted(string hash, string password = "sésame:1")
    {
        var users = UserList.OfFile(Encoding.UTF8.GetBytes($"# staff\r\n\r\nann:{hash}:a comment\r\nbob:unknown\n"));
        string[] attempts = ["ann:", $"ann:{password}", $"ann:{password}x", $"ann:{Long}{Long}", $"bob:{password}", "bob:unknown", "ann"];
        Assert.Equal([$"ann:{password}"], attempts.Where(a => users.Admits("Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes(a)))));
        Assert.False(users.Admits("Basic ?"));
        Assert.Equal(1, users.Unreadable);
    }
}
