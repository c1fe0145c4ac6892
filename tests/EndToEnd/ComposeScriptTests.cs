using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

public sealed class ComposeScriptTests
{
    /// <summary>A node does not see Docker's rules if Docker uses iptables-legacy or nftables. Here there are none at all.</summary>
    [Fact]
    public async Task Pods_are_sent_to_the_name_server_of_Docker_whichever_packet_filter_that_uses()
    {
        var script = $"""
            ip link set lo up
            conf=$(mktemp) && echo 'nameserver 127.0.0.11' >$conf && mount --bind $conf /etc/resolv.conf && rm $conf
            python3 -c '
            import socket, subprocess, sys
            other = socket.create_server(("127.0.0.1", 39999))
            tcp = socket.create_server(("127.0.0.11", 40001))
            udp = socket.socket(type=socket.SOCK_DGRAM)
            udp.bind(("127.0.0.11", 40002))
            subprocess.run([sys.argv[1], "192.0.2.11"], check=True)' {LocalClusterFixture.Root}/deploy/compose/resolver
            iptables -t nat -S PREROUTING
            """;

        (await Shell.RunAsync("unshare --net --mount sh -e", input: script)).MustSucceed().MustSay("nameserver 192.0.2.11")
            .MustSay("-d 192.0.2.11/32 -p tcp -m tcp --dport 53 -j DNAT --to-destination 127.0.0.11:40001")
            .MustSay("-d 192.0.2.11/32 -p udp -m udp --dport 53 -j DNAT --to-destination 127.0.0.11:40002");
    }

    /// <summary>The stand-in does what the mmdebstrap of Debian 13 does.</summary>
    [Theory]
    [InlineData("deploy/images/base", "rootfs")]
    [InlineData("tests/EndToEnd/Stock/rootfs", "bookworm")]
    public async Task Building_a_base_system_leaves_the_mounts_of_the_machine_shared(string file, string argument)
    {
        var script = $"""
            mount --make-rshared /
            cd $(mktemp -d) && trap 'rm -r $PWD' EXIT
            install -D {LocalClusterFixture.Root}/{file} {file}
            printf '#!/bin/sh\nmount --make-rprivate / && touch %s/called\nexit 1\n' $PWD >mmdebstrap
            chmod +x mmdebstrap
            ! PATH=$PWD:$PATH {file} {argument}
            test -e called
            findmnt --noheadings --output PROPAGATION /
            """;

        Assert.Equal("shared", (await Shell.RunAsync("unshare --mount sh -e", input: script)).MustSucceed().Output.Trim());
    }

    [Theory]
    [InlineData("true", "true", "nft")]
    [InlineData("false", "true", "legacy")]
    [InlineData("false", "false", "nft")]
    public async Task The_iptables_that_works_is_chosen(string nftWorks, string legacyWorks, string chosen)
    {
        var script = $"""
            cd $(mktemp -d) && trap 'rm -r $PWD' EXIT
            printf '#!/bin/sh\necho nft; {nftWorks}\n' >nft
            printf '#!/bin/sh\necho legacy; {legacyWorks}\n' >iptables-legacy
            chmod +x nft iptables-legacy
            for family in iptables ip6tables; do for suffix in '' -save -restore; do ln -s nft $family$suffix; done; done
            PATH=$PWD:$PATH {LocalClusterFixture.Root}/deploy/compose/choose-iptables >/dev/null
            ./iptables-restore || true
            """;

        Assert.Equal(chosen, (await Shell.RunAsync("sh -e", input: script)).MustSucceed().Output.Trim());
    }
}
